package io.quorate.etcd.internal.machine;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeRequest.SortOrder;
import io.quorate.etcd.api.RangeRequest.SortTarget;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Executes range requests against a store. Any thread may call it. */
public final class Ranges {
  private Ranges() {}

  /**
   * Executes a range request.
   *
   * @throws EtcdError.Refused if the requested revision is compacted or in the future
   */
  public static RangeResponse range(Store store, RangeRequest request) {
    long revision = request.getRevision() <= 0 ? store.revision() : request.getRevision();
    if (revision > store.revision()) {
      throw EtcdError.FUTURE_REVISION.refused();
    }
    if (revision < store.compacted()) {
      throw EtcdError.COMPACTED.refused();
    }
    RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header(store));
    KeyRange range =
        KeyRange.of(request.getKey().toByteArray(), request.getRangeEnd().toByteArray());
    boolean isLatest = revision == store.revision();
    if (request.getCountOnly() && isLatest) {
      return response.setCount(store.count(range)).build();
    }
    Matches matches = new Matches(request, isLatest);
    store.visit(range, revision, matches::add);
    response.setCount(isLatest ? store.count(range) : matches.count);
    if (request.getCountOnly()) {
      return response.build();
    }
    List<Version> keys = matches.sorted();
    long limit = request.getLimit();
    if (limit > 0 && keys.size() > limit) {
      keys = keys.subList(0, (int) limit);
      response.setMore(true);
    }
    keys.forEach(each -> response.addKvs(keyValue(each, request.getKeysOnly())));
    return response.build();
  }

  static ResponseHeader header(Store store) {
    return ResponseHeader.newBuilder().setRevision(store.revision()).build();
  }

  /** Converts a version to the API's {@code KeyValue}, without copying its bytes. */
  public static KeyValue keyValue(Version version, boolean isKeyOnly) {
    KeyValue.Builder builder =
        KeyValue.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(version.key()))
            .setModRevision(version.modified());
    if (version.isLive()) {
      builder
          .setCreateRevision(version.created())
          .setVersion(version.number())
          .setLease(version.lease());
      if (!isKeyOnly) {
        builder.setValue(UnsafeByteOperations.unsafeWrap(version.value()));
      }
    }
    return builder.build();
  }

  /** Collects the keys of a range that pass the request's filters. */
  private static final class Matches {
    private final RangeRequest request;
    private final List<Version> keys = new ArrayList<>();
    private final long collectedMax;

    /**
     * Whether the total count is available without a scan, so that the scan may stop at the limit.
     */
    private final boolean isCountKnown;

    private long count;

    Matches(RangeRequest request, boolean isCountKnown) {
      this.isCountKnown = isCountKnown;
      this.request = request;
      boolean isFiltered =
          request.getMinModRevision() != 0
              || request.getMaxModRevision() != 0
              || request.getMinCreateRevision() != 0
              || request.getMaxCreateRevision() != 0;
      // Without a sort order or filters, the limit applies before sorting. One extra key is
      // collected to determine the response's "more" flag.
      boolean limitsScan =
          request.getLimit() > 0 && request.getSortOrder() == SortOrder.NONE && !isFiltered;
      collectedMax =
          limitsScan ? Math.min(request.getLimit(), Long.MAX_VALUE - 1) + 1 : Long.MAX_VALUE;
    }

    boolean add(Version key) {
      count++;
      if (!request.getCountOnly() && keys.size() < collectedMax && passes(key)) {
        keys.add(key);
      }
      return !isCountKnown || keys.size() < collectedMax;
    }

    private boolean passes(Version key) {
      return isWithin(key.modified(), request.getMinModRevision(), request.getMaxModRevision())
          && isWithin(
              key.created(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
      return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    List<Version> sorted() {
      SortOrder order = request.getSortOrder();
      SortTarget target = request.getSortTarget();
      if (order == SortOrder.DESCEND) {
        keys.sort(by(target).reversed());
      } else if (target != SortTarget.KEY) {
        keys.sort(by(target));
      }
      return keys;
    }

    private static Comparator<Version> by(SortTarget target) {
      return switch (target) {
        case VERSION -> Comparator.comparingLong(Version::number);
        case CREATE -> Comparator.comparingLong(Version::created);
        case MOD -> Comparator.comparingLong(Version::modified);
        case VALUE -> (a, b) -> Arrays.compareUnsigned(a.value(), b.value());
        case KEY, UNRECOGNIZED -> (a, b) -> Arrays.compareUnsigned(a.key(), b.key());
      };
    }
  }
}
