/**
 * The registry's etcd client. Not API. {@link io.quorate.registry.internal.EtcdClient} sends
 * requests with failover, {@link io.quorate.registry.internal.Watches} multiplexes watchers on one
 * stream, {@link io.quorate.registry.internal.KeyMirror} keeps a local copy of a key prefix, and
 * {@link io.quorate.registry.internal.LeaseKeeper} renews the process's lease. Their state is
 * confined to one {@link io.quorate.registry.internal.EventLoop}.
 */
@NullMarked
package io.quorate.registry.internal;

import org.jspecify.annotations.NullMarked;
