/**
 * Benchmark results: a {@link io.quorate.benchmarks.report.Report} of {@link
 * io.quorate.benchmarks.report.Row}s and {@link io.quorate.benchmarks.report.Ratio}s with the
 * {@link io.quorate.benchmarks.report.Machine} they were measured on, as JSON and as text tables.
 *
 * <h2>Result format</h2>
 *
 * <p>A full run writes {@code benchmarks/results/NAME.json}; {@code ./quorate bench --help} names
 * the files of other runs. The JSON fields are the components of these records, which describe
 * them:
 *
 * <ul>
 *   <li>{@code Report} is the whole file: {@code name}, {@code title}, {@code quick}, {@code
 *       machine}, {@code date} (in UTC), {@code rows}, {@code ratios}, {@code notEqual}, {@code
 *       failures} and {@code conditions}. If a subject fails, the results of the others are still
 *       written.
 *   <li>{@code Row}, {@code Ratio}, {@code Machine} and {@code Conditions} are its parts.
 *   <li>{@code SafetyReport} replaces it in {@code txsafety.json}, which has {@code traps}, {@code
 *       findings} and {@code notes} instead of {@code rows}.
 *   <li>{@code FailoverReport} replaces it in {@code txfailover.json}, which has {@code kills},
 *       {@code outcomes}, {@code wrong}, {@code stuck} and {@code missingCents}. The field {@code
 *       safe} is true if no outcome was wrong, and nothing was stuck or lost.
 * </ul>
 *
 * <p>Metric names have the form {@code NAME@LOAD}. For example, {@code throughput@16} is measured
 * with 16 threads, {@code p99@256v} with 256 virtual threads, and {@code cpu@64x1024B} with 64
 * proposals of 1,024 bytes in flight. In {@code registry} and {@code resilience}, a phase or
 * scenario takes the place of the load, as in {@code p99@register}, {@code requests@steady} and
 * {@code succeeded@brown-out}.
 */
@NullMarked
package io.quorate.benchmarks.report;

import org.jspecify.annotations.NullMarked;
