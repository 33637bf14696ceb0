/**
 * The replicated state machine of an etcd node: keys, leases and watches. It owns no threads, clock
 * or network, and every node reaches the same state by applying the same commands.
 */
@NullMarked
package io.quorate.etcd.internal.machine;

import org.jspecify.annotations.NullMarked;
