/**
 * A deterministic simulator for equal saga replicas. {@code SagaSimulation} runs one seed on an
 * {@code EventLoop}: a {@code Cluster} of production coordinators, each in a {@code SimProcess},
 * serves {@code Clients} and calls {@code Participants}, while the {@code Nemesis} injects faults.
 * One {@code SagaChecker} for each saga compares the log with what clients and participants saw.
 */
@NullMarked
package io.quorate.sagasim;

import org.jspecify.annotations.NullMarked;
