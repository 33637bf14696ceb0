/**
 * The interfaces that each database implements, and the tables that they share. {@code Dialect}
 * supplies the fragments of queries, {@code LogTables} the writes, and {@code ReplicaTables} the
 * statements of equal replicas.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.dialect;

import org.jspecify.annotations.NullMarked;
