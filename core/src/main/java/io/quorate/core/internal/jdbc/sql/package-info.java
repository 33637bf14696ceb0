/**
 * Runs statements and converts the values of columns, in the same way on every database.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.sql;

import org.jspecify.annotations.NullMarked;
