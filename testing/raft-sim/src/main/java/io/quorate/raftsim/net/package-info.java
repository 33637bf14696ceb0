/**
 * A simulated network, with faults drawn from the seed. A {@link io.quorate.raftsim.net.SimNetwork}
 * delivers the messages of a {@link io.quorate.raftsim.net.SimTransport} to an {@link
 * io.quorate.raftsim.net.Endpoint}. {@link io.quorate.raftsim.net.NetworkHabits} holds the rates of
 * faults, {@link io.quorate.raftsim.net.Links} the partitions.
 */
@NullMarked
package io.quorate.raftsim.net;

import org.jspecify.annotations.NullMarked;
