package io.quorate.core.tx.search;

import io.quorate.core.tx.machine.ProtocolId;
import java.time.Instant;

/**
 * The unfinished transactions that follow one version of a definition.
 *
 * @param definition the version that they follow now, after any recorded migration
 * @param unfinished their number, including the parked ones
 * @param parked the number that wait for an operator
 * @param oldestStart the earliest start time among them
 */
public record VersionUsage(
    ProtocolId definition, long unfinished, long parked, Instant oldestStart) {}
