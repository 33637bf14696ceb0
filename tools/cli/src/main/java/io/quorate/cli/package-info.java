/** The {@code quorate} command, which dispatches to the tools of the modules. Not published. */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
