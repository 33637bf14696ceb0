/**
 * Curator service discovery: {@link io.quorate.benchmarks.peers.curator.CuratorDiscovery} registers
 * and follows instances, on the server that {@link
 * io.quorate.benchmarks.peers.curator.ZooKeeperMain} runs in a process of its own.
 */
@NullMarked
package io.quorate.benchmarks.peers.curator;

import org.jspecify.annotations.NullMarked;
