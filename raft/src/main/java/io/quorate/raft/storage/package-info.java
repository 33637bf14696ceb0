/**
 * The options of a node's storage, {@link io.quorate.raft.storage.RaftStoreConfig}, and its errors.
 */
@NullMarked
package io.quorate.raft.storage;

import org.jspecify.annotations.NullMarked;
