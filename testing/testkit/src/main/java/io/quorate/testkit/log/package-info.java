/**
 * The contract of {@link io.quorate.core.tx.log.TransactionLog} as tests. Extend {@link
 * io.quorate.testkit.log.TransactionLogContract}, and implement a {@link
 * io.quorate.testkit.log.LogHome}, which provides the log's storage, crashes it and moves its
 * clocks.
 *
 * <p>For terminology, see the package {@code io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.testkit.log;

import org.jspecify.annotations.NullMarked;
