package io.quorate.raftsim.internal.world;

/**
 * An invariant violation that a simulation has found.
 *
 * @param invariant the name of the invariant
 * @param what a description of the violation
 * @param atNanos the virtual time of the violation, in nanoseconds
 */
public record Found(String invariant, String what, long atNanos) {}
