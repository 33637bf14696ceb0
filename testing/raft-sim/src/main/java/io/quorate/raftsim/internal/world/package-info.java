/**
 * Virtual time. A {@link io.quorate.raftsim.internal.world.World} runs scheduled events and
 * provides random numbers; its {@link io.quorate.raftsim.internal.world.Trace} records the events.
 */
@NullMarked
package io.quorate.raftsim.internal.world;

import org.jspecify.annotations.NullMarked;
