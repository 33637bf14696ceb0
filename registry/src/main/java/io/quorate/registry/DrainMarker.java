package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;

/**
 * An operator's override of an instance's status, stored as JSON under the instance's key plus
 * {@value #SUFFIX}. It has no lease, so it survives restarts of the instance.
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
   * Returns the status that overrides the instance's own.
   *
   * @throws IllegalArgumentException if the stored status is unknown
   */
  Instance.Status override() {
    return Instance.parseStatus(status);
  }
}
