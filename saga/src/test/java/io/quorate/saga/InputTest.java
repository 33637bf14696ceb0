package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.JacksonCodecs;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.tx.machine.Resolution;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** A saga's input cannot change, and has a size limit, as its results do. */
final class InputTest {
  private static final TxId ID = new TxId("order/1");
  private static final Codec<Order> JSON = JacksonCodecs.of(new JsonMapper(), Order.class);
  private static final String CHANGED =
      "success was not confirmed: the step changed the saga's input, and that is lost after a wait"
          + " or a restart; change a copy, and return such values as the step's result";

  /** A mutable input. */
  public static final class Order {
    public String status = "new";
  }

  private final Steps<Order> steps = Step.on(Order.class);
  private final Step.Work<Order> nothing = (call, order) -> {};
  private final Step.Work<Order> changes = (call, order) -> order.status = "changed";
  private final Steps<byte[]> blobs = Step.on(byte[].class);

  private static <I> Outcome<SagaResults> run(SagaBuilder<I> builder, I input) {
    SagaDefinition<I> saga = builder.build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      return sagas.run(saga, ID, input);
    }
  }

  private static SagaBuilder<Order> order() {
    return SagaDefinition.named("order", 1, JSON);
  }

  private static SagaBuilder<byte[]> upload() {
    return SagaDefinition.named("upload", 1, Codec.bytes());
  }

  @Test
  void every_action_that_changes_its_input_is_parked() {
    var saga = order().then(steps.pivot("save", changes)).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      assertThat(IntStream.range(0, 150).mapToObj(i -> new TxId("order/" + i)))
          .allSatisfy(id ->
              assertThat(sagas.run(saga, id, new Order()))
                  .isEqualTo(new Outcome.Parked<>(id, "save", CHANGED, 1)));
    }
  }

  @Test
  void an_item_and_a_request_are_parked_too() {
    var list = order().forEach("lines", List::of, JSON, steps.retriable("line", changes));
    var request = order().then(steps.pivotRequest("send", Void.class, changes));

    assertThat(run(list, new Order())).isEqualTo(new Outcome.Parked<>(ID, "lines/0", CHANGED, 1));
    assertThat(run(request, new Order())).isEqualTo(new Outcome.Parked<>(ID, "send", CHANGED, 1));
  }

  @Test
  void a_parked_request_continues_with_its_reply_only_after_a_retry() throws Exception {
    var isFixed = new AtomicBoolean();
    Step.Work<Order> send = (call, order) -> order.status = isFixed.get() ? order.status : "sent";
    var saga = order().then(steps.pivotRequest("send", Void.class, send)).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, new Order());
      sagas.coordinator().reply("order/1#send/TRY", 1, new Verdict.Ok(new byte[0]));
      assertThat(sagas.outcome(ID)).isEqualTo(new Outcome.Parked<>(ID, "send", CHANGED, 1));

      isFixed.set(true);
      var retry = new Resolution("send", Resolution.Action.RETRY, "operator", "fixed");
      sagas.coordinator().operator().resolve(ID, retry);
      sagas.coordinator().reply("order/1#send/TRY", 1, new Verdict.Ok(new byte[0]));
      assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_refusal_in_a_reply_counts_despite_a_change() throws Exception {
    var saga = order().then(steps.pivotRequest("send", Void.class, changes)).build();
    try (TestSagas sagas = TestSagas.open(saga)) {
      sagas.run(saga, ID, new Order());
      sagas.coordinator().reply("order/1#send/TRY", 1, new Verdict.No("declined"));
      assertThat(sagas.outcome(ID)).isEqualTo(new Outcome.Undone<>(ID, "send refused: declined"));
    }
  }

  @Test
  void an_action_may_set_the_value_that_its_input_already_has() {
    var saga = order().then(steps.pivot("save", (call, order) -> order.status = "new"));

    assertThat(run(saga, new Order())).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_refusal_and_a_compensation_count_despite_a_change() {
    Step.Work<Order> refuses =
        (call, order) -> {
          order.status = "declined";
          throw new Refusal("declined");
        };
    var saga =
        order()
            .then(steps.compensatable("hold", nothing, changes))
            .then(steps.pivot("pay", refuses));

    assertThat(run(saga, new Order())).isEqualTo(new Outcome.Undone<>(ID, "pay refused: declined"));
  }

  @Test
  void an_input_may_have_16_mebibytes_minus_68_kibibytes() {
    int limit = (16 << 20) - (68 << 10);
    var saga = upload().then(blobs.pivot("store", (call, blob) -> {}));

    assertThat(run(saga, new byte[limit])).isInstanceOf(Outcome.Done.class);
    assertThatThrownBy(() -> run(saga, new byte[limit + 1]))
        .isInstanceOf(PayloadException.class)
        .hasMessageContaining("16707585 bytes (expected: <= 16707584;");
  }

  @Test
  void the_items_of_a_list_share_the_limit_of_the_input() {
    var saga =
        upload()
            .forEach("parts", List::of, Codec.bytes(), blobs.retriable("part", (call, blob) -> {}));

    assertThatThrownBy(() -> run(saga, new byte[9 << 20]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageMatching(
            "input: 18874\\d{3} bytes with the items of its lists, its tags and its steps"
                + " \\(expected: <= 16773120; store large data elsewhere and keep a reference\\)");
  }

  @Test
  void a_result_may_have_4_mebibytes() {
    var copy = upload().then(blobs.pivot("copy", Codec.bytes(), (call, blob) -> blob));

    assertThat(run(copy, new byte[4 << 20])).isInstanceOf(Outcome.Done.class);
    assertThat(run(copy, new byte[(4 << 20) + 1]))
        .isInstanceOf(Outcome.Parked.class)
        .asString()
        .contains("step copy: result of 4194305 bytes (expected: <= 4194304)");
  }
}
