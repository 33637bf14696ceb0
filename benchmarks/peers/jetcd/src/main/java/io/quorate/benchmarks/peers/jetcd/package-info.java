/**
 * Discovery as an application writes it with jetcd alone: {@link
 * io.quorate.benchmarks.peers.jetcd.JetcdDiscovery} keeps a key for each instance under a lease,
 * and each consumer lists the keys and watches them.
 */
@NullMarked
package io.quorate.benchmarks.peers.jetcd;

import org.jspecify.annotations.NullMarked;
