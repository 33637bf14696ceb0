package io.quorate.etcd.machine;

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
 * Commands as they are in the log: the number of the kind, for {@link #EXPIRE} the term and the
 * renewals, and the request in the encoding of etcd's API.
 */
public final class Command {
  static final int PUT = 1;
  static final int DELETE_RANGE = 2;
  static final int TXN = 3;
  static final int COMPACT = 4;
  static final int LEASE_GRANT = 5;
  static final int LEASE_REVOKE = 6;

  /** Revokes a lease that has ended, unless another term has begun or it was renewed since. */
  static final int EXPIRE = 7;

  static final int LEASE_RENEW = 8;

  /** Changes nothing: a follower asks the leader, which measures the time. */
  static final int LEASE_TIME_TO_LIVE = 9;

  static final int PUBLISH = 10;
  static final int ALARM = 11;

  private Command() {}

  /** Writes a key. */
  public static byte[] of(PutRequest request) {
    return encode(PUT, request);
  }

  /** Deletes keys. */
  public static byte[] of(DeleteRangeRequest request) {
    return encode(DELETE_RANGE, request);
  }

  /** Carries out a transaction. */
  public static byte[] of(TxnRequest request) {
    return encode(TXN, request);
  }

  /** Compacts the history. */
  public static byte[] of(CompactionRequest request) {
    return encode(COMPACT, request);
  }

  /** The id and the time to live must be final: every node has to take the same ones. */
  public static byte[] of(LeaseGrantRequest request) {
    return encode(LEASE_GRANT, request);
  }

  /** Revokes a lease. */
  public static byte[] of(LeaseRevokeRequest request) {
    return encode(LEASE_REVOKE, request);
  }

  /** Renews a lease. */
  public static byte[] of(LeaseKeepAliveRequest request) {
    return encode(LEASE_RENEW, request);
  }

  /** Asks the leader how long a lease still lives. */
  public static byte[] of(LeaseTimeToLiveRequest request) {
    return encode(LEASE_TIME_TO_LIVE, request);
  }

  /** Tells all members the name and the addresses of one. */
  public static byte[] of(Member member) {
    return encode(PUBLISH, member);
  }

  /** Raises or ends an alarm. */
  public static byte[] of(AlarmRequest request) {
    return encode(ALARM, request);
  }

  /**
   * Revokes a lease that has ended in a term.
   *
   * @param renewals how often it had been renewed when it ended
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
      throw new IllegalStateException("a command cannot be read", damaged);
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
