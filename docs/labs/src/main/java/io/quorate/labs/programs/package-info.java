/** The programs that readers repair. Each is wrong on purpose. */
@NullMarked
package io.quorate.labs.programs;

import org.jspecify.annotations.NullMarked;
