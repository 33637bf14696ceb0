/**
 * The labs of the book. {@code LabCommand} compiles the reader's copy of a program, and a {@code
 * Lab} checks it and writes a {@code Trace}.
 */
@NullMarked
package io.quorate.labs;

import org.jspecify.annotations.NullMarked;
