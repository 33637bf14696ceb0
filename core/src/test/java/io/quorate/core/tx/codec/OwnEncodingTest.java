package io.quorate.core.tx.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stored value is read strictly after its record has changed, and another party's leniently. */
final class OwnEncodingTest {
  record Order(String id, List<String> lines, Map<String, Integer> prices, Optional<String> note) {}

  record Batch(List<Order> orders) {}

  private static final Codec<Order> ORDERS = Codec.of(Order.class);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"id":"1","items":["lamp"],"prices":{}}    | items
          {"id":"1","lines":[],"costs":{"lamp":40}}  | costs
          {"id":"1","lines":[],"costs":[["a",40]]}   | costs
          {"id":"1","items":[],"prices":{}}          |
          {"id":"1","address":{"a":1},"prices":{}}   |
          {"id":"1","coupon":"[1]"}                  |
          {"id":"1"}                                 |
          """)
  void a_missing_collection_beside_an_unknown_filled_one_was_renamed(String json, String oldName) {
    byte[] stored = json.getBytes(UTF_8);
    var empty = new Order("1", List.of(), Map.of(), Optional.empty());

    assertThat(ORDERS.decode(stored)).isEqualTo(empty);
    if (oldName == null) {
      assertThat(ORDERS.decodeOwn(stored)).isEqualTo(empty);
    } else {
      assertThatThrownBy(() -> ORDERS.decodeOwn(stored))
          .isInstanceOf(PayloadException.class)
          .hasMessageContaining("keep the component \"" + oldName + "\"");
    }
  }

  @Test
  void a_nested_record_is_read_strictly_too() {
    byte[] stored = "{\"orders\":[{\"id\":\"1\",\"items\":[\"lamp\"]}]}".getBytes(UTF_8);

    assertThatThrownBy(() -> Codec.of(Batch.class).decodeOwn(stored))
        .hasMessageContaining("lines: missing");
  }

  @Test
  void the_error_for_an_added_component_gives_the_remedy() {
    byte[] stored = "{}".getBytes(UTF_8);

    assertThatThrownBy(() -> ORDERS.decodeOwn(stored))
        .hasMessageContaining("id: missing")
        .hasMessageContaining("Optional or @Nullable");
    assertThatThrownBy(() -> ORDERS.decode(stored)).hasMessageNotContaining("@Nullable");
  }
}
