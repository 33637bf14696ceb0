package io.quorate.gateway.internal.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;

/**
 * Remembers the most recently used tokens whose signatures are valid. It keeps only their digests,
 * so its size does not depend on theirs, and a heap dump reveals none of them. Thread-safe.
 *
 * <p>A token's signature is thus verified once, and its claims on every request. The digests of
 * each issuer's 100,000 most recently used tokens take about 10 MB, and are kept until a fetch
 * withdraws one of its keys.
 */
final class SignedTokens {
  /** How many tokens are remembered, in about 10 MB. */
  static final int SIZE_MAX = 100_000;

  /** The SHA-256 of a token. */
  record Digest(long a, long b, long c, long d) {
    static Digest of(String token) {
      ByteBuffer bytes = ByteBuffer.wrap(sha256(token));
      return new Digest(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    }
  }

  /** In the order of their last use. */
  private final LinkedHashMap<Digest, Boolean> digests = new LinkedHashMap<>(16, 0.75f, true);

  static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every JDK has it.
    }
  }

  synchronized boolean contains(Digest token) {
    return digests.get(token) != null;
  }

  synchronized void add(Digest token) {
    digests.put(token, true);
    if (digests.size() > SIZE_MAX) {
      digests.pollFirstEntry();
    }
  }
}
