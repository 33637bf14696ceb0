/** A simulated network that loses, duplicates, delays and reorders messages. */
@NullMarked
package io.quorate.raftsim.internal.net;

import org.jspecify.annotations.NullMarked;
