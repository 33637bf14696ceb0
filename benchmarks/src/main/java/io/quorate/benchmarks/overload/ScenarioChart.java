package io.quorate.benchmarks.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws each subject's goodput and latency during a scenario, for light and dark themes. */
final class ScenarioChart {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 300;
  private static final int PLOT_WIDTH = 360;
  private static final int PLOT_HEIGHT = 190;
  private static final int HEADING = 24;
  private static final int TOP = 66;
  private static final int LEFT = 50;
  private static final int GAP = 65;
  private static final double CALLS_MAX = 250;
  private static final double MILLIS_MAX = 3_000;

  private static final String STYLE =
      """
        <style>
          text { font: 12px system-ui, -apple-system, "Segoe UI", sans-serif; fill: #334155 }
          .title { font-size: 14px; font-weight: 600 }
          .trouble { fill: #94a3b8; opacity: .2 }
          .axis { stroke: #94a3b8; fill: none }
          .curve { fill: none; stroke-width: 2; stroke-linejoin: round }
          .c0 { stroke: #2563eb; stroke-width: 3 } .c1 { stroke: #ea580c }
          .c2 { stroke: #9333ea } .c3 { stroke: #64748b }
          @media (prefers-color-scheme: dark) {
            text { fill: #cbd5e1 }
            .c0 { stroke: #60a5fa } .c1 { stroke: #fb923c } .c2 { stroke: #c084fc } .c3 { stroke: #94a3b8 }
          }
        </style>
      """;

  private final Scenario scenario;
  private final StringBuilder out = new StringBuilder();

  private ScenarioChart(Scenario scenario) {
    this.scenario = scenario;
  }

  /**
   * Returns the chart as SVG.
   *
   * @param lines the timeline of each subject, keyed by name
   */
  static String of(Scenario scenario, Map<String, TimeLine> lines) {
    return new ScenarioChart(scenario).draw(lines);
  }

  private String draw(Map<String, TimeLine> lines) {
    add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 -%d %d %d\" width=\"%d\""
            + " height=\"%d\" role=\"img\" aria-label=\"%s\">",
        HEADING, WIDTH, HEIGHT + HEADING, WIDTH, HEIGHT + HEADING, scenario.title());
    out.append(STYLE);
    add(
        "<text class=\"title\" x=\"%d\" y=\"-6\">%s: %s</text>",
        LEFT, scenario.label(), scenario.title());
    List<List<Double>> goodput = new ArrayList<>();
    List<List<Double>> latency = new ArrayList<>();
    int x = LEFT;
    for (Map.Entry<String, TimeLine> each : lines.entrySet()) {
      int color = goodput.size();
      add("<path class=\"curve c%d\" d=\"M%d 16h24\"/>", color, x);
      add("<text x=\"%d\" y=\"20\">%s</text>", x + 30, each.getKey());
      x += 200;
      goodput.add(each.getValue().goodput());
      latency.add(each.getValue().latency());
    }
    plot(LEFT, "successful calls/s", CALLS_MAX, goodput);
    plot(LEFT + PLOT_WIDTH + GAP, "ms until 9 of 10 calls have ended", MILLIS_MAX, latency);
    return out.append("</svg>\n").toString();
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String format, Object... arguments) {
    out.append("  ").append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  private static double x(int left, double seconds) {
    return left + seconds * PLOT_WIDTH / Scenario.TOTAL_DURATION.toSeconds();
  }

  private void plot(int left, String title, double max, List<List<Double>> curves) {
    int bottom = TOP + PLOT_HEIGHT;
    double from = x(left, (double) Scenario.LEAD_IN.toSeconds());
    double to = x(left, (double) Scenario.LEAD_IN.plus(scenario.duration()).toSeconds());
    add("<text x=\"%d\" y=\"%d\">%s</text>", left, TOP - 14, title);
    add(
        "<rect class=\"trouble\" x=\"%.0f\" y=\"%d\" width=\"%.0f\" height=\"%d\"/>",
        from, TOP, to - from, PLOT_HEIGHT);
    add("<path class=\"axis\" d=\"M%d %dV%dh%d\"/>", left, TOP, bottom, PLOT_WIDTH);
    for (int i = 0; i <= 2; i++) {
      add(
          "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%.0f</text>",
          left - 6, bottom + 4 - i * PLOT_HEIGHT / 2, max * i / 2);
    }
    for (int seconds = 0; seconds <= Scenario.TOTAL_DURATION.toSeconds(); seconds += 10) {
      add(
          "<text x=\"%.0f\" y=\"%d\" text-anchor=\"middle\">%d s</text>",
          x(left, seconds), bottom + 18, seconds);
    }
    // Draw Quorate's curve last, so that it is on top.
    for (int i = curves.size() - 1; i >= 0; i--) {
      add("<path class=\"curve c%d\" d=\"%s\"/>", i, curve(left, bottom, max, curves.get(i)));
    }
  }

  private static String curve(int left, int bottom, double max, List<Double> points) {
    double step = Duration.ofSeconds(1).dividedBy(TimeLine.STEP);
    StringBuilder path = new StringBuilder();
    for (int i = 0; i < points.size(); i++) {
      double y = bottom - Math.min(max, points.get(i)) * PLOT_HEIGHT / max;
      path.append(i == 0 ? 'M' : 'L')
          .append(String.format(Locale.ROOT, "%.0f %.0f", x(left, (i + 0.5) / step), y));
    }
    return path.toString();
  }
}
