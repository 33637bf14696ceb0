package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real servers with more calls than they can handle, in virtual time. */
@Timeout(300)
@Tag("extended")
class OverloadTest {
  private static final Duration FAST = Duration.ofMillis(10);
  private static final Duration SLOW = FAST.multipliedBy(10);

  /** The service time temporarily increases tenfold, which overloads the server. */
  @Test
  void a_server_that_becomes_slow_completes_most_handled_calls_in_time() throws Exception {
    try (BusyServer server = new BusyServer(10)) {
      server.call(1_000, 1, FAST);
      // The first backlog times out: until then, it is indistinguishable from a harmless burst.
      server.call(1_500, 8, SLOW);
      BusyServer.Result slow = server.call(3_000, 8, SLOW);
      assertThat(slow.succeeded()).isGreaterThan(slow.handled() * 8 / 10);

      BusyServer.Result after = server.call(1_000, 1, FAST);
      assertThat(after.succeeded()).isGreaterThan(after.handled() * 8 / 10);
    }
  }

  /** Three times as many calls as the server can handle, a tenth of them critical. */
  @Test
  void critical_calls_succeed_under_overload() throws Exception {
    try (BusyServer server = new BusyServer(20)) {
      server.call(3_000, 3, FAST);
      BusyServer.Result result = server.call(6_000, 3, FAST);
      assertThat(result.criticalSucceeded()).isGreaterThanOrEqualTo(594);
      assertThat(result.succeeded()).isGreaterThan(result.handled() * 8 / 10);
    }
  }
}
