/** Injects faults at the configured rates, within what the group can tolerate. */
@NullMarked
package io.quorate.raftsim.internal.fault;

import org.jspecify.annotations.NullMarked;
