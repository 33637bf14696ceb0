package io.quorate.sagasim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;

/** An input, result or signal, whose format is the number of the release that introduced it. */
record Payload(int format, String text) {
  /** Returns the codec of a release, which decodes older formats but no newer one. */
  static Codec<Payload> codec(int release) {
    return Codec.of(
        "payload-v" + release,
        Payload::encode,
        bytes -> {
          Payload payload = decode(bytes);
          if (payload.format > release) {
            throw new IllegalArgumentException("unknown format " + payload.format);
          }
          return payload;
        });
  }

  static Payload decode(byte[] bytes) {
    String[] parts = new String(bytes, UTF_8).split(":", 2);
    return new Payload(Integer.parseInt(parts[0]), parts[1]);
  }

  byte[] encode() {
    return toString().getBytes(UTF_8);
  }

  @Override
  public String toString() {
    return format + ":" + text;
  }
}
