/** The built-in workload: registers with versions, so that each answer can be checked at once. */
@NullMarked
package io.quorate.raftsim.register;

import org.jspecify.annotations.NullMarked;
