/**
 * The readers of transaction logs: their records, sagas, TCC transactions and two-phase commits.
 */
@NullMarked
package io.quorate.compatibility.stored.transactions;

import org.jspecify.annotations.NullMarked;
