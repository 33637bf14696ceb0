/**
 * The registry's etcd client. Not API. {@link io.quorate.registry.internal.EtcdClient} sends
 * requests with failover, {@link io.quorate.registry.internal.Watches} multiplexes watchers on one
 * stream, {@link io.quorate.registry.internal.KeyMirror} keeps a local copy of a key prefix, and
 * {@link io.quorate.registry.internal.LeaseKeeper} renews the process's lease. Their state is
 * confined to one {@link io.quorate.registry.internal.EventLoop}.
 *
 * <p>These methods implement the rules of the protocol:
 *
 * <ul>
 *   <li>Registration: {@code Publication.write} puts the key, and {@code LeaseKeeper.onExtended}
 *       schedules each renewal. {@code LeaseKeeper.renew} detects a lost lease, and calls {@code
 *       LeaseKeeper.replace}. {@code Publication.KeyListener.changed} detects a deleted key, and
 *       schedules {@code publish} within 0.5 s.
 *   <li>Views: {@code KeyMirror.list} reads the keys at one revision, and {@code KeyMirror.replace}
 *       reports the differences and watches from the next. The old keys stay in use until the
 *       listing is complete. {@code KeyMirror.ChangeListener.connected} reports a disconnection to
 *       {@code SharedView.ChangeListener.live}. {@code Watches.deliver} detects a compaction, and
 *       {@code KeyMirror.ChangeListener.lost} then schedules a new listing.
 *   <li>Locks: {@code WaitQueue.enter} creates a uniquely named key. {@code
 *       WaitQueue.checkPredecessor} watches the nearest older key, and returns the token once there
 *       is none and its own key still exists.
 * </ul>
 */
@NullMarked
package io.quorate.registry.internal;

import org.jspecify.annotations.NullMarked;
