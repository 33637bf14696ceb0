/**
 * The replicated state of an etcd node, and what requests do to it: no threads, no clock, no
 * network. Every node applies the same commands with the same results.
 */
@NullMarked
package io.quorate.etcd.machine;

import org.jspecify.annotations.NullMarked;
