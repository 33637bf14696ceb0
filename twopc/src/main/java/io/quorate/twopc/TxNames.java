package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Names the transactions of one coordinator, {@code NAME.EPOCH.NUMBER}, the last two to the base of
 * 36: the name of a branch found in a database tells which coordinator it belongs to, and whether
 * the epoch that began it can still decide. No name is used twice, so none needs to be checked
 * before it is used.
 *
 * <p>XA lists the branches of a whole server, where other installations may use the same
 * coordinator name. With XA participants, a name therefore ends with {@code .LOG}, a digest of the
 * log's identity.
 */
final class TxNames {
  private static final int RADIX = 36;
  private static final Pattern COORDINATOR = Pattern.compile("[A-Za-z0-9_-]{1,24}");

  private final String ours;
  private final String prefix;
  private final String suffix;
  private final boolean hasXa;
  private final AtomicLong last = new AtomicLong();

  TxNames(String coordinator, Epoch epoch, String logIdentity, boolean hasXa) {
    this.hasXa = hasXa;
    // 50 bits are ten digits, for which the longest name has room in XA's 64 bytes.
    long digest =
        UUID.nameUUIDFromBytes(logIdentity.getBytes(UTF_8)).getLeastSignificantBits()
            & ((1L << 50) - 1);
    suffix = logIdentity.isEmpty() ? "" : '.' + Long.toString(digest, RADIX);
    ours = coordinator + '.';
    prefix = ours + Long.toString(epoch.number(), RADIX) + '.';
  }

  static String requireName(String name) {
    if (!COORDINATOR.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "name: \"%s\" (expected: 1..24 letters, digits, '-' and '_')".formatted(name));
    }
    return name;
  }

  TxId next() {
    return new TxId(prefix + Long.toString(last.incrementAndGet(), RADIX) + (hasXa ? suffix : ""));
  }

  /** Whether a coordinator of this log began it. Without a digest, its name alone decides. */
  boolean isOurs(TxId tx) {
    String[] parts = tx.value().split("\\.", 4);
    return tx.value().startsWith(ours)
        && epoch(tx) >= 0
        && (parts.length < 4 || suffix.equals('.' + parts[3]));
  }

  /** The epoch in which the transaction began; -1 where the name tells none. */
  long epoch(TxId tx) {
    int from = ours.length();
    int to = tx.value().indexOf('.', from);
    if (to <= from) {
      return -1;
    }
    try {
      return Long.parseLong(tx.value().substring(from, to), RADIX);
    } catch (NumberFormatException foreign) {
      return -1;
    }
  }
}
