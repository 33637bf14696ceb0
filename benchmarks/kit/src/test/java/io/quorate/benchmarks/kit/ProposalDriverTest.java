package io.quorate.benchmarks.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@Tag("repeat")
final class ProposalDriverTest {
  private static final Duration SHORT = Duration.ofMillis(80);
  private static final Duration GRACE = Duration.ofMinutes(2);
  private static final Load.Window WINDOW = new Load.Window(8, 100);

  /** A stub group whose nodes report every completed proposal as applied. */
  private abstract static class Group implements RaftSubject {
    final AtomicLong completed = new AtomicLong();

    @Override
    public List<Long> applied() {
      return Collections.nCopies(NODES, completed.get());
    }

    @Override
    public void close() {}
  }

  /**
   * Completes proposals after a delay, but not before the first window is full, and records the
   * peak number in flight.
   */
  private static final class Delayed extends Group implements AutoCloseable {
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final long delayNanos;
    private final CompletableFuture<Void> firstWindow = new CompletableFuture<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger inFlightMax = new AtomicInteger();
    private final ConcurrentLinkedQueue<byte[]> payloads = new ConcurrentLinkedQueue<>();

    Delayed(Duration delay) {
      delayNanos = delay.toNanos();
    }

    @Override
    public CompletableFuture<?> propose(byte[] payload) {
      payloads.add(payload);
      if (inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max)
          == WINDOW.inFlight()) {
        firstWindow.complete(null);
      }
      CompletableFuture<Void> proposal = new CompletableFuture<>();
      executor.execute(() -> {
        firstWindow.join();
        long until = System.nanoTime() + delayNanos;
        while (System.nanoTime() < until) {
          LockSupport.parkNanos(until - System.nanoTime());
        }
        inFlight.decrementAndGet();
        completed.incrementAndGet();
        proposal.complete(null);
      });
      return proposal;
    }

    @Override
    public void close() {
      executor.shutdownNow();
    }
  }

  @Test
  void window_is_kept_full_and_never_exceeded() {
    try (Delayed group = new Delayed(Duration.ofMillis(1))) {
      // A failing proposal stops the run, so that the number of proposals does not depend on the
      // machine's speed.
      Group eventuallyFailing =
          new Group() {
            @Override
            public CompletableFuture<?> propose(byte[] payload) {
              return ByteBuffer.wrap(payload).getLong() == 1_000
                  ? CompletableFuture.failedFuture(new IllegalArgumentException("enough"))
                  : group.propose(payload);
            }
          };
      ProposalDriver driver = new ProposalDriver(eventuallyFailing, GRACE);
      assertThatThrownBy(() -> driver.run(WINDOW, Duration.ofHours(1)))
          .rootCause()
          .hasMessage("enough");
      assertThat(group.inFlightMax).hasValue(WINDOW.inFlight());
      assertThat(group.inFlight).hasValue(0);
    }
  }

  @Test
  void first_window_is_proposed_even_if_the_time_is_already_up() throws Exception {
    try (Delayed group = new Delayed(Duration.ZERO)) {
      Completed completed = new ProposalDriver(group, GRACE).run(WINDOW, Duration.ZERO);
      assertThat(completed.latency().getTotalCount()).isEqualTo(WINDOW.inFlight());
    }
  }

  @Test
  void every_proposal_is_counted_once_with_its_whole_latency() throws Exception {
    Duration delay = Duration.ofMillis(2);
    try (Delayed group = new Delayed(delay)) {
      Completed completed = new ProposalDriver(group, GRACE).run(WINDOW, SHORT);
      assertThat(completed.latency().getTotalCount()).isEqualTo(group.completed.get());
      assertThat(completed.elapsedNanos()).isGreaterThanOrEqualTo(SHORT.toNanos());
      // The histogram keeps three significant digits.
      assertThat(completed.latency().getMinValue())
          .isGreaterThanOrEqualTo(delay.toNanos() * 999 / 1000);
    }
  }

  @Test
  void payloads_have_the_requested_size_and_consecutive_numbers_across_runs() throws Exception {
    try (Delayed group = new Delayed(Duration.ofMillis(1))) {
      ProposalDriver driver = new ProposalDriver(group, GRACE);
      driver.run(WINDOW, SHORT);
      driver.run(WINDOW, SHORT);
      List<Long> numbers = new ArrayList<>();
      for (byte[] payload : group.payloads) {
        assertThat(payload).hasSize(WINDOW.payloadBytes());
        numbers.add(ByteBuffer.wrap(payload).getLong());
      }
      assertThat(numbers).startsWith(0L, 1L, 2L).isSorted().doesNotHaveDuplicates();
      assertThat(numbers.getLast()).isEqualTo(numbers.size() - 1L);
    }
  }

  @Test
  void proposal_that_fails_ends_the_run_with_its_cause() {
    Group failing =
        new Group() {
          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            return ByteBuffer.wrap(payload).getLong() == 5
                ? CompletableFuture.failedFuture(new IllegalArgumentException("proposal 5"))
                : CompletableFuture.completedFuture(null);
          }
        };
    ProposalDriver driver = new ProposalDriver(failing, GRACE);
    assertThatThrownBy(() -> driver.run(WINDOW, Duration.ofHours(1)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("a proposal failed: ")
        .rootCause()
        .hasMessage("proposal 5");
  }

  @Test
  void late_failure_of_the_last_pending_proposal_fails_the_run() {
    CompletableFuture<Void> last = new CompletableFuture<>();
    Group late =
        new Group() {
          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            if (ByteBuffer.wrap(payload).getLong() == 0) {
              return last.completeOnTimeout(null, 300, TimeUnit.MILLISECONDS)
                  .thenRun(() -> {
                    throw new IllegalArgumentException("too late");
                  });
            }
            return CompletableFuture.completedFuture(null);
          }
        };
    ProposalDriver driver = new ProposalDriver(late, GRACE);
    assertThatThrownBy(() -> driver.run(WINDOW, SHORT)).rootCause().hasMessage("too late");
  }

  @Test
  void stalled_proposals_fail_the_run_after_the_grace_period() {
    Group stalled =
        new Group() {
          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            return new CompletableFuture<Void>();
          }
        };
    ProposalDriver driver = new ProposalDriver(stalled, Duration.ofMillis(50));
    assertThatThrownBy(() -> driver.run(WINDOW, Duration.ofHours(1)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("load 8x100B: no proposal completed within PT0.05S (expected: at least one)");
  }

  @Test
  void nodes_must_apply_what_was_proposed_and_nothing_else() throws Exception {
    Group group =
        new Group() {
          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            completed.incrementAndGet();
            return CompletableFuture.completedFuture(null);
          }
        };
    // Proposals complete immediately, so the short grace period affects only requireAllApplied.
    ProposalDriver driver = new ProposalDriver(group, Duration.ofMillis(50));
    driver.run(WINDOW, SHORT);
    driver.requireAllApplied(0);
    for (long lostOrTooMany : new long[] {-1, 1}) {
      long before = group.completed.getAndAdd(lostOrTooMany);
      assertThatThrownBy(() -> driver.requireAllApplied(0))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageStartingWith("applied: ");
      group.completed.set(before);
    }
  }

  @Test
  void nodes_are_given_time_to_catch_up() throws Exception {
    AtomicInteger polls = new AtomicInteger();
    Group slow =
        new Group() {
          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            completed.incrementAndGet();
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public List<Long> applied() {
            long leader = completed.get();
            return List.of(leader, leader, polls.incrementAndGet() < 3 ? leader - 1 : leader);
          }
        };
    LoadGenerator generator = new LoadGenerator(slow, null, GRACE);
    generator.measure(WINDOW, Duration.ZERO, Duration.ofMillis(10));
    generator.count(3);
    generator.requireAllApplied();
    assertThat(polls).hasValue(3);
  }

  @Test
  void allocation_of_a_proposal_is_measured() throws Exception {
    int garbageBytes = 64 << 10;
    Group wasteful =
        new Group() {
          private volatile byte[] garbage = new byte[0];

          @Override
          public CompletableFuture<?> propose(byte[] payload) {
            garbage = new byte[garbageBytes];
            return CompletableFuture.completedFuture(garbage);
          }
        };
    // Even on a slow machine, the first 1,024 proposals are submitted, and allocate 64 MiB.
    Load wide = Load.window(1_024, 100);
    Sample sample = new LoadGenerator(wasteful, null, GRACE).measure(wide, SHORT, SHORT);
    // Allocation by the driver and other threads is small in comparison.
    assertThat(sample.allocatedBytesEach()).isBetween(garbageBytes * 0.9, garbageBytes * 1.5);
  }
}
