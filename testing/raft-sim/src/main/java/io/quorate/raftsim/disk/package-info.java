/** The delays and fault rates of the simulated disks. */
@NullMarked
package io.quorate.raftsim.disk;

import org.jspecify.annotations.NullMarked;
