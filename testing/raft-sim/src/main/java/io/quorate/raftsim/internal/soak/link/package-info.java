/**
 * Network faults between processes. {@link io.quorate.raftsim.internal.soak.link.Links} is the
 * network of a soak. The implementation here needs no root: each link is a {@link
 * io.quorate.raftsim.internal.soak.link.LinkProxy}, which can delay, stall and cut TCP connections.
 * The one in {@code netns} drops packets.
 */
@NullMarked
package io.quorate.raftsim.internal.soak.link;

import org.jspecify.annotations.NullMarked;
