package io.quorate.core.internal.tx.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitingLineTest {
  private static final int IN_FLIGHT = -1;
  private static final int COMPENSATION = 50;

  private final WaitingLine<Integer> line = new WaitingLine<>(call -> call != COMPENSATION);

  @BeforeEach
  void fill() {
    IntStream.range(0, 100).forEach(line::add);
  }

  private void cancel(IntStream calls) {
    calls.forEach(
        call -> {
          line.onCancelled(call);
          line.remove(call);
        });
  }

  private List<Integer> turns(int count) {
    return Stream.generate(line::next).limit(count).toList();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "4, 8", "5, 16", "40, 16"})
  void the_newest_calls_overtake_after_the_oldest_were_cancelled(int cancelled, int overtaking) {
    cancel(IntStream.range(0, cancelled));

    assertThat(turns(overtaking))
        .isEqualTo(IntStream.range(0, overtaking).mapToObj(i -> 99 - i).toList());
    assertThat(line.next()).isEqualTo(cancelled);
  }

  @Test
  void cancelled_calls_in_flight_count_too() {
    cancel(IntStream.range(IN_FLIGHT - 4, IN_FLIGHT));

    assertThat(line.next()).isEqualTo(99);
  }

  @Test
  void cancellations_behind_the_oldest_call_change_nothing() {
    cancel(IntStream.range(1, 40));

    assertThat(turns(2)).containsExactly(0, 40);
  }

  @Test
  void a_compensation_keeps_its_turn() {
    cancel(IntStream.range(0, COMPENSATION));

    assertThat(turns(2)).containsExactly(COMPENSATION, 99);
  }

  @Test
  void an_empty_line_returns_to_the_order_of_arrival() {
    cancel(IntStream.range(0, 100));
    line.add(100);
    line.add(101);

    assertThat(turns(2)).containsExactly(100, 101);
  }
}
