package io.quorate.core.internal.tx;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;

/** Compares the input of a repeated start with the stored one. */
public final class StoredInputs {
  private StoredInputs() {}

  /**
   * Whether a start repeats the stored one. If a release has made the stored input unreadable, the
   * id alone decides, so that a client that retries still gets the outcome.
   */
  public static boolean isRepeated(Codec<?> codec, byte[] stored, byte[] input) {
    if (codec.isSame(stored, input)) {
      return true;
    }
    try {
      codec.decode(stored);
      return false;
    } catch (PayloadException unreadable) {
      return true;
    }
  }
}
