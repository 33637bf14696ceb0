package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;

/**
 * What an operator has ordered for an instance: JSON, in a key of its own that ends with {@value
 * #SUFFIX}. It has no lease, so it outlives the instance.
 */
record DrainMarker(String status) {
  static final String SUFFIX = "/order";
  private static final Codec<DrainMarker> JSON = Codec.json(DrainMarker.class);

  static DrainMarker read(ByteString value) {
    return JSON.decode(value.toByteArray());
  }

  ByteString write() {
    return ByteString.copyFrom(JSON.encode(this));
  }

  /**
   * The status that the instance is to have.
   *
   * @throws IllegalArgumentException if there is no such status
   */
  Instance.Status order() {
    return Instance.parseStatus(status);
  }
}
