/**
 * A replicated key-value store. {@code KvClient} calls the {@code KvService} of any node, Raft
 * orders the commands, and each node applies them to its {@code RocksStore}.
 */
@NullMarked
package com.example.kv;

import org.jspecify.annotations.NullMarked;
