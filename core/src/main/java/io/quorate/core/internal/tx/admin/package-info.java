/**
 * The operator's commands and their errors, for the Java API, HTTP, the console and the actuator.
 */
@NullMarked
package io.quorate.core.internal.tx.admin;

import org.jspecify.annotations.NullMarked;
