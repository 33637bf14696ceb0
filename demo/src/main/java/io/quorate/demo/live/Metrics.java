package io.quorate.demo.live;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One scrape of a page in Prometheus's text format.
 *
 * @param series the value of each series, by its name and labels as they are printed
 */
public record Metrics(Map<String, Double> series) {
  /** No series at all. */
  public static final Metrics NONE = new Metrics(Map.of());

  private static final Pattern BOUND = Pattern.compile("[{,]le=\"([^\"]+)\"");

  static Metrics parse(String page) {
    Map<String, Double> series = new HashMap<>();
    for (String line : page.lines().toList()) {
      int space = line.indexOf(' ', line.lastIndexOf('}') + 1);
      if (!line.startsWith("#") && space > 0) {
        series.put(line.substring(0, space), number(line.substring(space + 1).split(" ", 2)[0]));
      }
    }
    return new Metrics(series);
  }

  private static double number(String text) {
    return Double.parseDouble(text.replace("Inf", "Infinity"));
  }

  /** Returns how much each series has grown since an earlier scrape of the same process. */
  Metrics since(Metrics earlier) {
    Map<String, Double> growth = new HashMap<>();
    series.forEach((key, value) -> growth.put(key, value - earlier.series.getOrDefault(key, 0.0)));
    return new Metrics(growth);
  }

  /** Adds up the series of a metric whose labels contain all of the given texts. */
  public double sum(String name, String... labels) {
    return matching(name, labels).mapToDouble(Map.Entry::getValue).sum();
  }

  private Stream<Map.Entry<String, Double>> matching(String name, String... labels) {
    return series.entrySet().stream()
        .filter(one -> one.getKey().equals(name) || one.getKey().startsWith(name + "{"))
        .filter(one -> Stream.of(labels).allMatch(one.getKey()::contains));
  }

  /** Estimates a quantile of a histogram by linear interpolation; empty without observations. */
  OptionalDouble quantile(double quantile, String histogram, String... labels) {
    NavigableMap<Double, Double> buckets = new TreeMap<>();
    matching(histogram + "_bucket", labels)
        .forEach(one -> {
          Matcher bound = BOUND.matcher(one.getKey());
          if (bound.find()) {
            buckets.merge(number(bound.group(1)), one.getValue(), Double::sum);
          }
        });
    double rank = buckets.isEmpty() ? 0 : quantile * buckets.lastEntry().getValue();
    double lower = 0;
    double below = 0;
    for (var bucket : buckets.entrySet()) {
      if (rank > 0 && bucket.getValue() >= rank) {
        double width = bucket.getKey().isInfinite() ? 0 : bucket.getKey() - lower;
        return OptionalDouble.of(lower + width * (rank - below) / (bucket.getValue() - below));
      }
      lower = bucket.getKey();
      below = bucket.getValue();
    }
    return OptionalDouble.empty();
  }
}
