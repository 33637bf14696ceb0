/**
 * Try, confirm, cancel: reservations with several participants, confirmed all together or not at
 * all.
 *
 * <p>A {@link io.quorate.tcc.Participant} runs a typed {@link io.quorate.tcc.Resource}, or calls
 * another process. A {@link io.quorate.tcc.TccCoordinator} makes {@link
 * io.quorate.tcc.Reservation}s with them on a durable {@link
 * io.quorate.core.tx.log.TransactionLog}, and returns an {@link io.quorate.core.tx.Outcome}.
 *
 * <pre>
 *   Resource ──▶ Participant ──with(input)──▶ Reservation, … ──▶ TccCoordinator ──▶ Outcome
 * </pre>
 *
 * <p>The protocol is {@code io.quorate.core.tx.commitment}.
 *
 * <p>In the implementation, a parameter named {@code held} is the encoded response of the earlier
 * try, or {@code null} if that is not available.
 */
@NullMarked
package io.quorate.tcc;

import org.jspecify.annotations.NullMarked;
