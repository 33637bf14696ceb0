/** The commands {@code quorate sim raft} and {@code quorate soak raft}. */
@NullMarked
package io.quorate.raftsim.internal.tool;

import org.jspecify.annotations.NullMarked;
