/**
 * Access to the database: {@code Database} borrows connections and retries work, and {@code
 * LogClock} follows the server's time.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.connection;

import org.jspecify.annotations.NullMarked;
