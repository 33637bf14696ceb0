/** The delays and fault rates of the simulated network. */
@NullMarked
package io.quorate.raftsim.net;

import org.jspecify.annotations.NullMarked;
