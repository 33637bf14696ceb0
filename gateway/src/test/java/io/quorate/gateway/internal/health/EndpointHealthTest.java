package io.quorate.gateway.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ejection and readmission, on a clock that the test advances. */
class EndpointHealthTest {
  private long nanos;
  private int turn;
  private boolean isClientSlower;
  private final EndpointHealth.Group group = new EndpointHealth.Group("orders", () -> nanos);
  private final List<EndpointHealth> all =
      IntStream.rangeClosed(1, 3)
          .mapToObj(
              port -> new EndpointHealth(group, InetSocketAddress.createUnresolved("orders", port)))
          .toList();
  private final EndpointHealth first = all.getFirst();

  private Visits.Choice<EndpointHealth> pick(EndpointHealth preferred) {
    return new Visits(() -> isClientSlower).select(() -> preferred, all, each -> each);
  }

  private void fail(EndpointHealth endpoint, int times) {
    for (int i = 0; i < times; i++) {
      pick(endpoint).visit().failed();
    }
  }

  private void advanceSeconds(int seconds) {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void only_consecutive_failures_eject() {
    fail(first, 4);
    pick(first).visit().succeeded();
    fail(first, 4);
    assertThat(pick(first).endpoint()).isSameAs(first);
    fail(first, 1);
    assertThat(pick(first).endpoint()).isNotSameAs(first);
  }

  @Test
  void the_last_endpoint_stays_and_its_recovery_lets_the_others_be_probed() {
    all.forEach(each -> fail(each, 5));
    assertThat(all).extracting(EndpointHealth::isEjected).containsExactly(true, true, false);
    pick(all.getLast()).visit().succeeded();
    assertThat(pick(first).endpoint()).isSameAs(first);
  }

  @Test
  void one_probe_at_a_time_follows_each_backoff() {
    fail(first, 5);
    for (int backoff : List.of(2, 4, 8, 8)) {
      advanceSeconds(backoff - 1);
      assertThat(pick(first).endpoint()).isNotSameAs(first);
      advanceSeconds(1);
      var probe = pick(first);
      assertThat(probe.endpoint()).isSameAs(first);
      advanceSeconds(29);
      assertThat(pick(first).endpoint()).isNotSameAs(first);
      probe.visit().failed();
    }
    advanceSeconds(8);
    pick(first).visit().succeeded();
    assertThat(first.isEjected()).isFalse();
  }

  @Test
  void a_probe_that_never_ends_is_replaced() {
    fail(first, 5);
    advanceSeconds(2);
    assertThat(pick(first).endpoint()).isSameAs(first);
    advanceSeconds(30);
    assertThat(pick(first).endpoint()).isSameAs(first);
  }

  @Test
  void a_request_from_before_the_ejection_does_not_readmit() {
    Visit early = pick(first).visit();
    fail(first, 5);
    early.succeeded();
    assertThat(first.isEjected()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "1, false, false, true",
    "0, false, false, false",
    "1, true, false, false",
    "1, false, true, false"
  })
  void abandoned_requests_count_only_against_a_silent_endpoint(
      int seconds, boolean isSlowUpload, boolean servesOthers, boolean isEjected) {
    List<Visit> waiting = Stream.generate(() -> pick(first).visit()).limit(5).toList();
    advanceSeconds(seconds);
    isClientSlower = isSlowUpload;
    if (servesOthers) {
      pick(first).visit().succeeded();
    }
    waiting.forEach(Visit::abandoned);
    assertThat(first.isEjected()).isEqualTo(isEjected);
  }

  @Test
  void retries_go_to_endpoints_that_the_request_has_not_tried() {
    Visits request = new Visits(() -> false);
    for (EndpointHealth expected : all) {
      turn = 0;
      assertThat(request.select(() -> all.get(turn++ % 3), all, each -> each).endpoint())
          .isSameAs(expected);
    }
  }

  @Test
  void only_four_of_many_simultaneous_timeouts_reach_the_routes_breaker() {
    List<Visits> requests = Stream.generate(() -> new Visits(() -> false)).limit(100).toList();
    requests.forEach(each -> each.select(() -> first, all, same -> same));
    advanceSeconds(4);
    assertThat(requests.stream().map(Visits::classifyTimeout).filter(Objects::isNull)).hasSize(4);
  }
}
