/**
 * The in-memory multi-version (MVCC) key-value store. Each {@link
 * io.quorate.etcd.internal.store.Store} is an immutable snapshot, so reads and backups do not block
 * writes.
 */
@NullMarked
package io.quorate.etcd.internal.store;

import org.jspecify.annotations.NullMarked;
