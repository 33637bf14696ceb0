package io.quorate.registry;

import java.util.Optional;

/**
 * The state of a configuration at one moment. Immutable.
 *
 * @param value the last valid value; empty if there has been none yet
 * @param revision the etcd revision in which that value was written
 * @param rejected the reason why etcd's current entries are not in use: the reader rejected them,
 *     they are not UTF-8, or they have vanished. Empty if they are in use
 * @param <T> the type of the value
 */
public record ConfigSnapshot<T>(Optional<T> value, long revision, Optional<String> rejected) {}
