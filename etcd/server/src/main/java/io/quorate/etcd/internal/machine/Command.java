package io.quorate.etcd.internal.machine;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.TxnRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Encodes requests as commands for the Raft log. A command is one byte for its kind, followed by
 * the protobuf encoding of the etcd request. {@link #EXPIRE} has the leader's term and the lease's
 * renewal count between the two.
 */
public final class Command {
  static final int PUT = 1;
  static final int DELETE_RANGE = 2;
  static final int TXN = 3;
  static final int COMPACT = 4;
  static final int LEASE_GRANT = 5;
  static final int LEASE_REVOKE = 6;

  /** Revokes an expired lease, unless the term has changed or the lease has been renewed since. */
  static final int EXPIRE = 7;

  static final int LEASE_RENEW = 8;

  /** A read-only command with which a follower queries the leader, which tracks lease deadlines. */
  static final int LEASE_TIME_TO_LIVE = 9;

  static final int PUBLISH = 10;
  static final int ALARM = 11;

  private Command() {}

  /** Encodes a put. */
  public static byte[] of(PutRequest request) {
    return encode(PUT, request);
  }

  /** Encodes the deletion of a key range. */
  public static byte[] of(DeleteRangeRequest request) {
    return encode(DELETE_RANGE, request);
  }

  /** Encodes a transaction. */
  public static byte[] of(TxnRequest request) {
    return encode(TXN, request);
  }

  /** Encodes a compaction. */
  public static byte[] of(CompactionRequest request) {
    return encode(COMPACT, request);
  }

  /**
   * Encodes a lease grant. The caller must already have chosen the id and the TTL, so that every
   * node applies the same values.
   */
  public static byte[] of(LeaseGrantRequest request) {
    return encode(LEASE_GRANT, request);
  }

  /** Encodes a lease revocation. */
  public static byte[] of(LeaseRevokeRequest request) {
    return encode(LEASE_REVOKE, request);
  }

  /** Encodes a lease renewal. */
  public static byte[] of(LeaseKeepAliveRequest request) {
    return encode(LEASE_RENEW, request);
  }

  /** Encodes a query for the remaining TTL of a lease. */
  public static byte[] of(LeaseTimeToLiveRequest request) {
    return encode(LEASE_TIME_TO_LIVE, request);
  }

  /** Encodes a command that publishes a member's name and URLs to the cluster. */
  public static byte[] of(Member member) {
    return encode(PUBLISH, member);
  }

  /** Encodes a command that raises or disarms an alarm. */
  public static byte[] of(AlarmRequest request) {
    return encode(ALARM, request);
  }

  /**
   * Encodes the conditional revocation of an expired lease.
   *
   * @param term the term of the leader that detected the expiry
   * @param renewals the lease's renewal count at that time
   */
  public static byte[] expire(long term, long renewals, LeaseRevokeRequest request) {
    byte[] bytes = new byte[1 + 2 * Long.BYTES + request.getSerializedSize()];
    ByteBuffer.wrap(bytes).put((byte) EXPIRE).putLong(term).putLong(renewals);
    write(request, bytes, 1 + 2 * Long.BYTES);
    return bytes;
  }

  private static byte[] encode(int kind, MessageLite request) {
    byte[] bytes = new byte[1 + request.getSerializedSize()];
    bytes[0] = (byte) kind;
    write(request, bytes, 1);
    return bytes;
  }

  static <T> T parse(Parser<T> parser, ByteBuffer command) {
    try {
      return parser.parseFrom(command);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException(
          "a command in the Raft log is corrupt and cannot be parsed", damaged);
    }
  }

  static void write(MessageLite message, byte[] bytes, int at) {
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, at, bytes.length - at);
      message.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
