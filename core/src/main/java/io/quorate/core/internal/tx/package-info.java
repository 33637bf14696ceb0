/**
 * Implementation that the saga and commitment protocols share; not API. {@link
 * io.quorate.core.internal.tx.Deferral} and {@link io.quorate.core.internal.tx.CrashCount} are the
 * two ways in which a call is repeated without using up an attempt.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.tx;

import org.jspecify.annotations.NullMarked;
