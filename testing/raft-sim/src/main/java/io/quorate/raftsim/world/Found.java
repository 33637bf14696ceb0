package io.quorate.raftsim.world;

/**
 * A violation.
 *
 * @param invariant the name of the invariant
 * @param what the details
 * @param atNanos when, in virtual time
 */
public record Found(String invariant, String what, long atNanos) {}
