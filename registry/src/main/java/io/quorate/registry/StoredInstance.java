package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of an instance's key in the registry's own layout: JSON that programs in other
 * languages can write. Every member but the host may be missing or null, as may the values of ports
 * and metadata.
 *
 * @param owner a random number that identifies the registration, in hexadecimal
 * @param epoch greater than that of the previous owner
 */
record StoredInstance(
    @Nullable String host,
    @Nullable Map<String, @Nullable Integer> ports,
    @Nullable String zone,
    @Nullable Integer weight,
    @Nullable Map<String, @Nullable String> metadata,
    @Nullable String status,
    @Nullable String owner,
    @Nullable Long epoch) {
  private static final Codec<StoredInstance> JSON = Codec.json(StoredInstance.class);

  static StoredInstance of(Instance instance, String owner, long epoch) {
    return new StoredInstance(
        instance.host(),
        new TreeMap<String, @Nullable Integer>(instance.ports()),
        instance.zone().isEmpty() ? null : instance.zone(),
        instance.weight(),
        new TreeMap<String, @Nullable String>(instance.metadata()),
        instance.status().name(),
        owner,
        epoch);
  }

  /**
   * Parses a value.
   *
   * @throws RuntimeException with the reason, if it is not JSON of this form
   */
  static StoredInstance read(ByteString value) {
    return JSON.decode(value.toByteArray());
  }

  ByteString write() {
    return ByteString.copyFrom(JSON.encode(this));
  }

  long epochOrZero() {
    return epoch == null ? 0 : epoch;
  }

  /**
   * Returns the instance that this value describes.
   *
   * @throws IllegalArgumentException if a member is not valid
   */
  Instance instance(String service, String id) {
    return new Instance(
        service,
        id,
        host == null ? "" : host,
        withoutNulls(ports),
        zone == null ? "" : zone,
        weight == null ? Instance.WEIGHT : weight,
        withoutNulls(metadata),
        status == null || status.isEmpty()
            ? Instance.Status.SERVING
            : Instance.parseStatus(status));
  }

  private static <T> Map<String, T> withoutNulls(@Nullable Map<String, @Nullable T> stored) {
    Map<String, T> present = new TreeMap<>();
    if (stored != null) {
      stored.forEach((name, value) -> {
        if (value != null) {
          present.put(name, value);
        }
      });
    }
    return present;
  }
}
