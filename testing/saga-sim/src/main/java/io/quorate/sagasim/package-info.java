/**
 * A deterministic simulator for the three coordinators. {@code Simulation} runs one seed on an
 * {@code EventLoop}: a {@code Cluster} of production coordinators, each in a {@code SimProcess},
 * serves the clients of a {@code Workload}, while the {@code Nemesis} injects faults. Sagas and TCC
 * call participants behind the production barrier, and two-phase commit runs its SQL on a {@code
 * SimPostgres}. The checks compare the log and every reported outcome with what the participants
 * did.
 */
@NullMarked
package io.quorate.sagasim;

import org.jspecify.annotations.NullMarked;
