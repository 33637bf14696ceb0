package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.tx.TxId;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * The ID of a branch in its database. In PostgreSQL it is the global ID {@code quorate:TX:BRANCH},
 * of at most 122 characters. In XA, {@code tx} is the global transaction ID and {@code branch} is
 * the branch qualifier, of at most 64 bytes each.
 */
record BranchId(TxId tx, String branch) {

  /** The format ID of this library's Xids: "QRTC" in ASCII. */
  static final int XA_FORMAT = 0x51_52_54_43;

  /** Valid branch names, which need no escaping in SQL, XA or the log. */
  static final Pattern BRANCH = Pattern.compile("[A-Za-z0-9._-]{1,48}");

  private static final Pattern GID =
      Pattern.compile("quorate:([A-Za-z0-9._-]{1,64}):([A-Za-z0-9._-]{1,48})");

  /** Returns the ID for {@code PREPARE TRANSACTION}. It needs no escaping. */
  String gid() {
    return "quorate:" + tx.value() + ':' + branch;
  }

  /** Parses a global ID. Returns {@code null} if this library did not create it. */
  static @Nullable BranchId of(String gid) {
    Matcher matcher = GID.matcher(gid);
    return matcher.matches() ? new BranchId(new TxId(matcher.group(1)), matcher.group(2)) : null;
  }

  Xid xid() {
    return new BranchXid(tx.value().getBytes(US_ASCII), branch.getBytes(US_ASCII));
  }

  /** Parses an Xid. Returns {@code null} if this library did not create it. */
  static @Nullable BranchId of(Xid xid) {
    return xid.getFormatId() != XA_FORMAT
        ? null
        : of(
            "quorate:"
                + new String(xid.getGlobalTransactionId(), US_ASCII)
                + ':'
                + new String(xid.getBranchQualifier(), US_ASCII));
  }

  /**
   * An Xid with value equality, because drivers may use it as a map key. The arrays are not copied,
   * since drivers only read them.
   */
  private record BranchXid(byte[] global, byte[] qualifier) implements Xid {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof BranchXid name
          && Arrays.equals(global, name.global)
          && Arrays.equals(qualifier, name.qualifier);
    }

    @Override
    public int hashCode() {
      return 31 * Arrays.hashCode(global) + Arrays.hashCode(qualifier);
    }

    @Override
    public int getFormatId() {
      return XA_FORMAT;
    }

    @Override
    public byte[] getGlobalTransactionId() {
      return global;
    }

    @Override
    public byte[] getBranchQualifier() {
      return qualifier;
    }
  }
}
