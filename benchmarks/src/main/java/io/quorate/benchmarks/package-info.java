/**
 * The command {@code bench}: {@link io.quorate.benchmarks.Bench} reads a {@link
 * io.quorate.benchmarks.CommandLine}, finds the benchmark in the {@link
 * io.quorate.benchmarks.Catalog}, and runs it with the package {@code run}, {@code forces} or
 * {@code jmh}. The package {@code report} prints and stores the result. {@link
 * io.quorate.benchmarks.ResultPages} writes the published figures into the pages.
 *
 * <h2>Adding a subject</h2>
 *
 * <p>A subject is a library in one configuration, or a floor that does only the minimum work.
 * Implement {@code Subject} in a class with a public constructor that takes a {@code
 * SubjectContext}. {@code ForceEachAppend} is a short example.
 *
 * <ol>
 *   <li>Put Quorate's subjects and the floors in the package {@code subjects}. Another library
 *       needs its own class path, as does the Spring Boot starter. For such a subject, create a
 *       module {@code benchmarks/peers/NAME} that depends on the benchmark kit and on that library,
 *       and list it in {@code benchmarks/peers/pom.xml}.
 *   <li>For a transaction manager, implement {@code TransferSubject} and add it to {@code
 *       Transactions}, which includes it in {@code tx} and {@code txsafety}.
 *   <li>For a Raft library, implement {@code RaftSubject} and add it to {@code RaftGroups}. The
 *       constructor must start three nodes and wait for a leader, which must run in the same
 *       process. {@code Ports.reserve} allocates free ports.
 *   <li>Add any other kind of subject to {@code Catalog}, together with its comparisons and a
 *       description of how it differs from the others.
 *   <li>List the subject in the help text, {@code bench.txt}.
 *   <li>Add a test to {@code PeersTest} or {@code RaftPeersTest} that checks the database or the
 *       counters to verify that the work was really done.
 *   <li>Run the full benchmark and publish the result, because a test requires results for every
 *       default subject.
 * </ol>
 */
@NullMarked
package io.quorate.benchmarks;

import org.jspecify.annotations.NullMarked;
