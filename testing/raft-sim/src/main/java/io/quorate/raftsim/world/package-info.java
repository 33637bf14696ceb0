/**
 * Virtual time. A {@link io.quorate.raftsim.world.World} runs scheduled events and provides random
 * numbers; its {@link io.quorate.raftsim.world.Trace} records the events.
 */
@NullMarked
package io.quorate.raftsim.world;

import org.jspecify.annotations.NullMarked;
