/**
 * Keys with their history, in memory. A {@link io.quorate.etcd.store.Store} is immutable: reads and
 * snapshots use one while requests are applied to the next.
 */
@NullMarked
package io.quorate.etcd.store;

import org.jspecify.annotations.NullMarked;
