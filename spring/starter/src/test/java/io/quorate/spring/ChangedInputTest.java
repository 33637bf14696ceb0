package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.JacksonCodecs;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A step that changes a mutable input is parked. */
class ChangedInputTest {
  /** An entity without {@code equals}, as Lombok's getters and setters leave it. */
  public static class Booking {
    public long key;
    public List<Booking> parts = new ArrayList<>();
  }

  private final Codec<Booking> codec = JacksonCodecs.of(new JsonMapper(), Booking.class);

  private static Step<Booking, Void> step(String name, Consumer<Booking> action) {
    return Step.on(Booking.class)
        .compensatable(name, (c, booking) -> action.accept(booking), (c, booking) -> {});
  }

  private SagaBuilder<Booking> trip() {
    return SagaDefinition.named("trip", 1, codec);
  }

  /** Runs sagas one after another, and returns the outcome of the last. */
  private static Outcome<?> run(SagaBuilder<Booking> builder, int count) {
    SagaDefinition<Booking> saga = builder.build();
    try (var sagas = TestSagas.open(saga)) {
      for (int n = 1; n < count; n++) {
        assertDone(sagas.run(saga, new TxId("trip-" + n), new Booking()));
      }
      return sagas.run(saga, new TxId("last"), new Booking());
    }
  }

  private static void assertDone(Outcome<?> outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
  }

  private static void assertParked(Outcome<?> outcome, String step) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Parked.class,
            parked -> {
              assertThat(parked.branch()).isEqualTo(step);
              assertThat(parked.why()).contains("input", "copy");
            });
  }

  @Test
  void a_change_parks_its_step_before_a_later_one_sees_it() {
    List<Long> seen = new CopyOnWriteArrayList<>();
    var trip =
        trip()
            .then(step("insert", booking -> booking.key = 7))
            .then(step("read", booking -> seen.add(booking.key)));

    assertParked(run(trip, 1), "insert");
    assertThat(seen).isEmpty();
  }

  @Test
  void a_changed_item_parks_its_step() {
    var insert = step("insert", room -> room.key = 7);
    var trip = trip().forEach("rooms", booking -> List.of(booking, booking), codec, insert);

    assertParked(run(trip, 1), "rooms/0");
  }

  @Test
  void every_call_is_checked() {
    var calls = new AtomicInteger();
    var trip = trip().then(step("insert", booking -> booking.key = calls.incrementAndGet() / 101));

    assertParked(run(trip, 101), "insert");
  }

  /** Counts its copies. */
  public static class Counted {
    static final AtomicInteger INSTANCES = new AtomicInteger();

    public long key;

    public Counted() {
      INSTANCES.incrementAndGet();
    }
  }

  @Test
  void an_input_that_encodes_to_its_stored_bytes_is_not_copied_for_each_step() {
    var saga = SagaDefinition.named("trip", 1, JacksonCodecs.of(new JsonMapper(), Counted.class));
    Set<Integer> instances = new HashSet<>();
    Step.Work<Counted> read = (call, input) -> instances.add(Counted.INSTANCES.get());
    for (String name : List.of("a", "b", "c")) {
      saga = saga.then(Step.on(Counted.class).compensatable(name, read, read));
    }
    var definition = saga.build();

    try (var sagas = TestSagas.open(definition)) {
      assertDone(sagas.run(definition, new TxId("trip"), new Counted()));
    }

    assertThat(instances).hasSize(1);
  }

  /** Has a new ID after each decoding, so it never encodes to its stored bytes. */
  public static class Generated {
    private final UUID id = UUID.randomUUID();
    public long key;

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public UUID getId() {
      return id;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7})
  void an_input_with_a_generated_id_is_checked_too(long key) {
    var insert = Step.on(Generated.class).pivot("insert", (call, input) -> input.key = key);
    var saga =
        SagaDefinition.named("trip", 1, JacksonCodecs.of(new JsonMapper(), Generated.class))
            .then(insert)
            .build();

    try (var sagas = TestSagas.open(saga)) {
      assertThat(sagas.run(saga, new TxId("trip"), new Generated()))
          .isInstanceOf(key == 0 ? Outcome.Done.class : Outcome.Parked.class);
    }
  }

  /** Has a property that differs whenever it is read. */
  public static class Ticking {
    private static final AtomicInteger CLOCK = new AtomicInteger();

    public int getAge() {
      return CLOCK.incrementAndGet();
    }
  }

  @Test
  void a_computed_property_is_no_change() {
    var read = Step.on(Ticking.class).compensatable("read", (c, item) -> {}, (c, item) -> {});
    var clocks = JacksonCodecs.of(new JsonMapper(), Ticking.class);

    assertDone(run(trip().forEach("clocks", booking -> List.of(new Ticking()), clocks, read), 1));
  }

  /** Has no {@code hashCode}, so a decoded set of these has a new order. */
  public static class Seat {
    public int row;
  }

  private static Set<Seat> seats() {
    Set<Seat> seats = new HashSet<>();
    for (int row = 0; row < 3; row++) {
      var seat = new Seat();
      seat.row = row;
      seats.add(seat);
    }
    return seats;
  }

  public static class Row {
    public long key;
    public Set<Seat> seats = seats();
  }

  /** About one of six decoded sets has the stored order by chance. */
  @Test
  void a_set_without_an_order_hides_no_change() {
    var saga =
        SagaDefinition.named("trip", 1, JacksonCodecs.of(new JsonMapper(), Row.class))
            .then(Step.on(Row.class).pivot("insert", (call, row) -> row.key = 7))
            .build();
    try (var sagas = TestSagas.open(saga)) {
      for (int n = 0; n < 200; n++) {
        assertParked(sagas.run(saga, new TxId("trip-" + n), new Row()), "insert");
      }
    }
  }

  /** Advances with every third reading, so that two encodings in a row often agree. */
  private static final AtomicInteger READINGS = new AtomicInteger();

  public static class Countdown {
    public Set<Seat> seats = seats();

    public int getSecondsLeft() {
      return READINGS.incrementAndGet() / 3;
    }
  }

  public static class Derived {
    public Set<Seat> getSeats() {
      return seats();
    }

    public void setSeats(Set<Seat> ignored) {}
  }

  public static class Dated {
    public long getNow() {
      return READINGS.incrementAndGet() / 3;
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Countdown.class, Derived.class, Dated.class})
  <T> void steps_that_only_read_an_unstable_input_are_never_parked(Class<T> type) throws Exception {
    Step.Work<T> read = (call, input) -> {};
    var saga =
        SagaDefinition.named("trip", 1, JacksonCodecs.of(new JsonMapper(), type))
            .then(Step.on(type).compensatable("hold", read, read))
            .then(Step.on(type).pivot("pay", read))
            .then(Step.on(type).retriable("mail", read))
            .build();
    try (var sagas = TestSagas.open(saga)) {
      for (int n = 0; n < 200; n++) {
        assertDone(sagas.run(saga, new TxId("trip-" + n), type.getConstructor().newInstance()));
      }
    }
  }

  /** Its clock ticks at one chosen reading. */
  public static class TickingOnce {
    static final AtomicInteger UNTIL_TICK = new AtomicInteger();

    public Set<Seat> seats = new HashSet<>();

    public TickingOnce() {
      IntStream.range(0, 5).forEach(_ -> seats.addAll(seats()));
    }

    public int getNow() {
      return UNTIL_TICK.decrementAndGet() > 0 ? 0 : 1;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6})
  void a_tick_during_the_check_is_no_change(int reading) {
    var saga =
        SagaDefinition.named("trip", 1, JacksonCodecs.of(new JsonMapper(), TickingOnce.class))
            .then(Step.on(TickingOnce.class).pivot("read", (call, input) -> {}))
            .build();
    TickingOnce.UNTIL_TICK.set(reading);

    try (var sagas = TestSagas.open(saga)) {
      assertDone(sagas.run(saga, new TxId("trip"), new TickingOnce()));
    }
  }

  @Test
  void a_change_in_a_failed_attempt_parks_its_step_with_the_failure() {
    var insert =
        step(
            "insert",
            booking -> {
              booking.key = 7;
              throw new IllegalStateException("the provider is down");
            });

    Outcome<?> outcome = run(trip().then(insert), 1);

    assertParked(outcome, "insert");
    assertThat(outcome.toString()).contains("has also failed", "the provider is down");
  }

  /** Has a property whose getter, like an encrypting serializer, could send a request. */
  public static class Encrypted {
    static final List<Boolean> IS_IN_ATTEMPT = new CopyOnWriteArrayList<>();

    public String getCard() {
      IS_IN_ATTEMPT.add(Attempt.current() != null);
      return "secret";
    }

    public void setCard(String card) {}
  }

  @Test
  void the_check_encodes_the_input_outside_the_attempt() {
    var pay = Step.on(Encrypted.class).compensatable("pay", (c, item) -> {}, (c, item) -> {});
    var cards = JacksonCodecs.of(new JsonMapper(), Encrypted.class);

    assertDone(run(trip().forEach("cards", booking -> List.of(new Encrypted()), cards, pay), 1));

    assertThat(Encrypted.IS_IN_ATTEMPT).hasSizeGreaterThan(2).containsOnly(false);
  }

  @Test
  void an_input_that_can_no_longer_be_encoded_fails_nothing() {
    var trip =
        trip()
            .then(step("link", booking -> booking.parts.add(booking)))
            .then(step("read", booking -> {}));

    assertDone(run(trip, 1));
  }
}
