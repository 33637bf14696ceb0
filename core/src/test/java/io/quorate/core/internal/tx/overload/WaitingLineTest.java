package io.quorate.core.internal.tx.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls are numbered in order of arrival. Negative ones are in flight. */
class WaitingLineTest {
  private static final int COMPENSATION = 4;

  private final WaitingLine<Integer> line = new WaitingLine<>(call -> call != COMPENSATION);

  private void arrive(int from, int to) {
    IntStream.range(from, to).forEach(line::add);
  }

  private void cancel(int from, int to) {
    for (int call = from; call < to; call++) {
      line.onCancelled(call, 0);
      line.remove(call);
    }
  }

  /** Cancels the oldest calls of a line, after which it is refilled up to call 99. */
  private void expireOldest(int count) {
    arrive(0, count + 1);
    cancel(0, count);
    arrive(count + 1, 100);
    line.remove(count + 1); // All that remain but one have arrived under pressure.
  }

  private List<Integer> turns(int count) {
    return Stream.generate(line::next).limit(count).toList();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "4, 8", "5, 16", "20, 16"})
  void the_newest_calls_overtake_after_the_oldest_were_cancelled(int cancelled, int overtaking) {
    arrive(0, cancelled + 1);
    cancel(0, cancelled);
    arrive(100, 200);
    line.remove(cancelled);

    assertThat(turns(overtaking))
        .isEqualTo(IntStream.range(0, overtaking).mapToObj(i -> 199 - i).toList());
    assertThat(line.next()).isEqualTo(100);
  }

  @Test
  void a_burst_that_expires_at_once_changes_nothing() {
    arrive(0, 40);
    cancel(0, 20);
    arrive(100, 110);

    assertThat(turns(2)).containsExactly(20, 21);
  }

  @ParameterizedTest
  @CsvSource({"200, 99", "201, 5"})
  void a_cancelled_call_in_flight_counts_unless_it_hangs(long inFlight, int next) {
    line.onAnswered(100);
    line.onAnswered(10);
    line.onAnswered(100);
    expireOldest(5);

    line.onCancelled(-1, inFlight);

    assertThat(line.next()).isEqualTo(next);
  }

  @Test
  void the_cancellation_of_a_call_that_has_overtaken_restores_the_order() {
    expireOldest(5);
    assertThat(line.next()).isEqualTo(99);

    cancel(99, 100);

    assertThat(line.next()).isEqualTo(5);
  }

  @Test
  void cancellations_behind_the_oldest_call_change_nothing() {
    arrive(0, 10);
    cancel(1, 10);
    arrive(100, 200);

    assertThat(turns(2)).containsExactly(0, 100);
  }

  @Test
  void a_compensation_keeps_its_turn() {
    expireOldest(COMPENSATION);

    assertThat(turns(2)).containsExactly(COMPENSATION, 99);
  }

  @Test
  void an_empty_line_returns_to_the_order_of_arrival() {
    expireOldest(5);
    cancel(5, 100);
    arrive(100, 102);

    assertThat(turns(2)).containsExactly(100, 101);
  }
}
