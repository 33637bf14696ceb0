/** The options of a group on one node: {@link io.quorate.raft.replica.ReplicaConfig}. */
@NullMarked
package io.quorate.raft.replica;

import org.jspecify.annotations.NullMarked;
