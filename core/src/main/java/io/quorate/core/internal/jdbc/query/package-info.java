/**
 * Reads histories, due transactions, search results, the inventory and a barrier's rows.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.query;

import org.jspecify.annotations.NullMarked;
