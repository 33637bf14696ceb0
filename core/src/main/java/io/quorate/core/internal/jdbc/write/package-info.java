/**
 * Group commit and purging. The {@code BatchWriter} takes the appends that have entered the {@code
 * AppendQueue} during the previous COMMIT, and commits them on its {@code WriterSession}.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.write;

import org.jspecify.annotations.NullMarked;
