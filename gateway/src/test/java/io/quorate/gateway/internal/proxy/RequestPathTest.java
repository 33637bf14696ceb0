package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the gateway's reading of random paths with the readings of upstream servers. */
class RequestPathTest {
  private static final RequestPath ROUTE = RequestPath.prefix("/api");
  private static final RequestPath GUARDED = RequestPath.prefix("/api/admin");
  private static final List<String> PIECES =
      List.of(
          "/", "/", "/", "/", "api", "admin", "ADMIN", "%61dmin", "a", ".", "..", "%2e", "%2E%2e",
          "%2f", "%5C", "\\", ";", ";x=1", "%3B", "%20", "%09", "%25", "%00", "%", "%c0%ae", "#");

  /**
   * One way in which a server resolves a path.
   *
   * @param habits a bit for each of the choices in {@link #resolve}
   */
  private record Server(int habits) {
    static final int KINDS = 64;

    private boolean has(int habit) {
      return (habits >> habit & 1) == 1;
    }

    String resolve(String sent) {
      String path = has(0) ? sent.replaceAll(";[^/]*", "") : sent;
      path = has(1) ? URLDecoder.decode(path, UTF_8) : path;
      path = has(2) ? path.replace('\\', '/') : path;
      path = has(3) ? path.replaceAll(";[^/]*", "") : path;
      path = has(4) ? path.toLowerCase(Locale.ROOT) : path;
      Deque<String> segments = new ArrayDeque<>();
      for (String each : path.split("/", -1)) {
        String segment = has(5) ? each.trim() : each;
        if (segment.equals("..")) {
          segments.pollLast();
        } else if (!segment.isEmpty() && !segment.equals(".")) {
          segments.addLast(segment);
        }
      }
      return "/" + String.join("/", segments) + "/";
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4})
  void a_path_that_matches_a_route_never_resolves_outside_it(long seed) {
    Random random = new Random(seed);
    int matched = 0;
    for (int i = 0; i < 5_000; i++) {
      StringBuilder text = new StringBuilder(random.nextInt(8) == 0 ? "/" : "/api/");
      random
          .ints(random.nextInt(1, 7), 0, PIECES.size())
          .forEach(at -> text.append(PIECES.get(at)));
      String sent = text.toString();
      RequestPath path;
      try {
        path = RequestPath.parse(sent);
      } catch (IllegalArgumentException _) {
        continue;
      }
      if (!ROUTE.covers(path, false) || !ROUTE.covers(path, true)) {
        continue;
      }
      matched++;
      boolean isPublic = !GUARDED.covers(path, false) && !GUARDED.covers(path, true);
      for (int habits = 0; habits < Server.KINDS; habits++) {
        String resolved = new Server(habits).resolve(sent);
        assertThat(
                resolved.startsWith("/api/") && !(isPublic && resolved.startsWith("/api/admin/")))
            .as("seed %d: server %d resolves %s to %s", seed, habits, sent, resolved)
            .isTrue();
      }
    }
    assertThat(matched).as("seed %d", seed).isGreaterThan(1_000);
  }
}
