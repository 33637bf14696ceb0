/**
 * The log's SQL for MySQL and MariaDB.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.mysql;

import org.jspecify.annotations.NullMarked;
