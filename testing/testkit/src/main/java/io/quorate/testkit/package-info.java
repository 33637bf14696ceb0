/** Deterministic fault injection and checkers for testing distributed protocols. */
@NullMarked
package io.quorate.testkit;

import org.jspecify.annotations.NullMarked;
