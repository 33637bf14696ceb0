package io.quorate.etcdsim.differential;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchRequest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Generates random requests, some of them invalid, over a small set of keys, leases and revisions.
 */
final class Requests {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** A key that generated requests never put. Its events act as a barrier on a watch stream. */
  static final ByteString SENTINEL_KEY = ByteString.copyFromUtf8("~");

  static final long SENTINEL_WATCH_ID = 99;

  private static final int LEASES = 5;

  private static final List<ByteString> KEYS =
      List.of(
          ByteString.copyFromUtf8("a"),
          ByteString.copyFromUtf8("aa"),
          ByteString.copyFromUtf8("b"),
          ByteString.copyFromUtf8("b").concat(ZERO),
          ByteString.copyFromUtf8("c"),
          ByteString.copyFromUtf8("d"),
          ByteString.copyFrom(new byte[] {(byte) 0xff}));

  private final SplittableRandom random;

  /** The latest revision that etcd reported. */
  long revision = 1;

  long compacted;

  Requests(SplittableRandom random) {
    this.random = random;
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  int random(int bound) {
    return random.nextInt(bound);
  }

  ByteString key() {
    return oneIn(60) ? ByteString.EMPTY : KEYS.get(random.nextInt(KEYS.size()));
  }

  private ByteString end() {
    return switch (random.nextInt(4)) {
      case 0 -> ByteString.EMPTY;
      case 1 -> ZERO;
      default -> key();
    };
  }

  private ByteString value() {
    return ByteString.copyFromUtf8(Integer.toString(random.nextInt(4))).substring(oneIn(5) ? 1 : 0);
  }

  /** A lease that may exist, rarely with a negative id; 0 for none. */
  long lease() {
    return oneIn(20) ? -1 : random.nextInt(LEASES);
  }

  /** Returns a random revision, biased toward the boundaries: the latest and the compacted one. */
  long randomRevision() {
    return switch (random.nextInt(12)) {
      case 0 -> compacted + random.nextInt(-1, 2);
      case 1 -> revision + random.nextInt(1, 3);
      case 2 -> -random.nextInt(1, 3);
      case 3, 4 -> revision;
      default -> Math.max(0, revision - random.nextInt(20));
    };
  }

  RangeRequest range() {
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(key()).setRangeEnd(end());
    if (oneIn(3)) {
      request.setLimit(random.nextInt(-1, 4));
    }
    if (oneIn(3)) {
      request.setRevision(randomRevision());
    }
    if (oneIn(2)) {
      // Only valid sort targets: an unknown one crashes etcd 3.4.
      request.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
    }
    request.setSerializable(oneIn(6)).setKeysOnly(oneIn(5)).setCountOnly(oneIn(6));
    if (oneIn(8)) {
      request.setMinModRevision(randomRevision());
    }
    if (oneIn(8)) {
      request.setMaxModRevision(randomRevision());
    }
    if (oneIn(8)) {
      request.setMinCreateRevision(randomRevision());
    }
    if (oneIn(8)) {
      request.setMaxCreateRevision(randomRevision());
    }
    return request.build();
  }

  PutRequest put() {
    boolean ignoresValue = oneIn(12);
    boolean ignoresLease = oneIn(12);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoresValue && !oneIn(6) ? ByteString.EMPTY : value())
        .setLease((ignoresLease && !oneIn(6)) || !oneIn(4) ? 0 : lease())
        .setPrevKv(oneIn(3))
        .setIgnoreValue(ignoresValue)
        .setIgnoreLease(ignoresLease)
        .build();
  }

  DeleteRangeRequest delete() {
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY)
        .setPrevKv(oneIn(2))
        .build();
  }

  /** Avoids revision 0, which etcd accepts once but then does not apply to earlier watchers. */
  CompactionRequest compact() {
    long wanted = randomRevision();
    return CompactionRequest.newBuilder()
        .setRevision(wanted == 0 ? 1 : wanted)
        .setPhysical(oneIn(2))
        .build();
  }

  LeaseGrantRequest grant() {
    return LeaseGrantRequest.newBuilder()
        .setID(lease())
        .setTTL(oneIn(10) ? 9_000_000_000L + random.nextInt(2) : 10_000 + random.nextInt(5))
        .build();
  }

  /**
   * Returns a random transaction. It never combines an unbounded deletion with {@code ignore_value}
   * or {@code ignore_lease}, because that can crash etcd 3.4.
   */
  TxnRequest txn() {
    TxnRequest request = txn(0);
    while (deletesToTheEnd(request) && ignoresValueOrLease(request)) {
      request = txn(0);
    }
    return request;
  }

  /** A transaction that writes a key and deletes it again. */
  TxnRequest writeAndDelete() {
    ByteString key = KEYS.get(random.nextInt(KEYS.size()));
    TxnRequest.Builder request = TxnRequest.newBuilder();
    request.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(value());
    request.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key).setRangeEnd(ZERO);
    return request.build();
  }

  private static Stream<RequestOp> operations(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .flatMap(each -> each.hasRequestTxn() ? operations(each.getRequestTxn()) : Stream.of(each));
  }

  private static boolean deletesToTheEnd(TxnRequest request) {
    return operations(request)
        .anyMatch(each -> each.getRequestDeleteRange().getRangeEnd().equals(ZERO));
  }

  private static boolean ignoresValueOrLease(TxnRequest request) {
    return operations(request)
        .anyMatch(
            each -> each.getRequestPut().getIgnoreValue() || each.getRequestPut().getIgnoreLease());
  }

  private TxnRequest txn(int depth) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    for (int left = random.nextInt(3); left > 0; left--) {
      request.addCompare(compare());
    }
    for (int left = random.nextInt(4); left > 0; left--) {
      request.addSuccess(operation(depth));
    }
    for (int left = random.nextInt(3); left > 0; left--) {
      request.addFailure(operation(depth));
    }
    return request.build();
  }

  private RequestOp operation(int depth) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    switch (random.nextInt(depth < 2 ? 10 : 8)) {
      case 0, 1, 2, 3 -> operation.setRequestPut(put());
      case 4, 5 -> operation.setRequestRange(range());
      case 6, 7 -> {
        if (!oneIn(40)) {
          operation.setRequestDeleteRange(delete());
        }
      }
      default -> operation.setRequestTxn(txn(depth + 1));
    }
    return operation.build();
  }

  private Compare compare() {
    Compare.Builder compare = Compare.newBuilder().setKey(key()).setResultValue(random.nextInt(4));
    if (oneIn(5)) {
      compare.setRangeEnd(end());
    }
    switch (random.nextInt(5)) {
      case 0 -> compare.setTarget(Compare.CompareTarget.VERSION).setVersion(random.nextInt(3));
      case 1 -> compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(randomRevision());
      case 2 -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(randomRevision());
      case 3 -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(value());
      default -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(lease());
    }
    return compare.build();
  }

  WatchRequest watch(boolean fromPast) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    if (!fromPast && oneIn(5)) {
      request.getCancelRequestBuilder().setWatchId(random.nextInt(4));
      return request.build();
    }
    WatchCreateRequest.Builder create = request.getCreateRequestBuilder();
    create
        .setKey(key())
        .setRangeEnd(end())
        .setPrevKv(oneIn(2))
        .setFragment(oneIn(2))
        .setProgressNotify(oneIn(4));
    if (fromPast && oneIn(2)) {
      // With a negative start revision, etcd omits the events of the first 100 ms or so.
      create.setStartRevision(Math.max(0, randomRevision()));
    }
    if (oneIn(4)) {
      create.addFiltersValue(random.nextInt(2));
    }
    if (oneIn(4)) {
      create.setWatchId(random.nextInt(5, 8));
    }
    return request.build();
  }

  /** Returns a watch request that is always rejected, because its range is empty. */
  static WatchRequest watchNothing() {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("b"))
                .setRangeEnd(ByteString.copyFromUtf8("a")))
        .build();
  }

  static WatchRequest watchSentinel() {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(SENTINEL_KEY).setWatchId(SENTINEL_WATCH_ID))
        .build();
  }
}
