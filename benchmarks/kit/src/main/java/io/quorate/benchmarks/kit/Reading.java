package io.quorate.benchmarks.kit;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A figure that a subject measures itself, over all of its units of work.
 *
 * @param metric the name in the result file, in the form {@code NAME@LOAD}
 * @param unit the unit of the value
 */
public record Reading(String metric, String unit, double value) {
  /** The unit of latencies, which are the only readings that are compared as ratios. */
  public static final String MICROS = "us";

  /** Encodes readings as part of one line of text for the parent process. */
  static String encode(List<Reading> readings) {
    return readings.stream()
        .map(each -> ";" + each.metric + "," + each.unit + "," + each.value)
        .collect(Collectors.joining());
  }

  /** Parses the readings in a response to {@link ForkMain#DONE}. */
  public static List<Reading> decode(String text) {
    return Stream.of(text.split(";", -1))
        .skip(1)
        .map(each -> each.split(",", -1))
        .map(fields -> new Reading(fields[0], fields[1], Double.parseDouble(fields[2])))
        .toList();
  }
}
