package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.KeyMirror;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Changes a configuration. Each change is one transaction, and a version that can be read and
 * restored later; the last {@value #VERSIONS_MAX} are kept.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 */
public final class Configuration {
  private static final int VERSIONS_MAX = 50;

  /** etcd takes 128 operations in a transaction; two are for the versions. */
  private static final int CHANGES_MAX = 126;

  /** The same for conditions, of which two are always there. */
  private static final int UNCHANGED_MAX = 126;

  private static final Codec<StoredVersion> JSON = Codec.json(StoredVersion.class);

  /**
   * A configuration as it was.
   *
   * @param number 1 for the first one
   * @param at when it was written, by the clock of that machine
   */
  public record Version(long number, Instant at, Map<String, String> entries) {
    public Version {
      entries = Map.copyOf(entries);
    }
  }

  record StoredVersion(Instant at, Map<String, String> entries) {}

  private final String name;
  private final RegistryMetrics metrics;
  private final Results results;
  private final EtcdClient client;
  private final InstantSource clock;
  private final ByteString entries;
  private final ByteString versions;

  Configuration(
      String name,
      RegistryMetrics metrics,
      Results results,
      EtcdClient client,
      InstantSource clock,
      ByteString entries,
      ByteString versions) {
    this.name = name;
    this.metrics = metrics;
    this.results = results;
    this.client = client;
    this.clock = clock;
    this.entries = entries;
    this.versions = versions;
  }

  /** The present entries. */
  public CompletableFuture<Map<String, String>> entries() {
    return results.ask(() -> present().thenApply(now -> Map.copyOf(now.entries)));
  }

  /** The versions that are kept, the latest first. */
  public CompletableFuture<List<Version>> history() {
    return results.ask(this::readVersions);
  }

  private CompletableFuture<List<Version>> readVersions() {
    CompletableFuture<RangeResponse> found =
        client.call(
            KVGrpc.getRangeMethod(),
            RangeRequest.newBuilder()
                .setKey(versions)
                .setRangeEnd(KeyMirror.afterPrefix(versions))
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build());
    return found.thenApply(all -> all.getKvsList().stream().map(this::version).toList());
  }

  private Version version(KeyValue stored) {
    StoredVersion version = JSON.decode(stored.getValue().toByteArray());
    return new Version(number(stored), version.at(), version.entries());
  }

  /**
   * Changes entries, all at once. If others change them at the same time, the change is made again
   * to what they have written; deletions by other programs are noticed among the first {@value
   * #UNCHANGED_MAX} entries.
   *
   * @param change gets the present entries, and returns those that there shall be; may be called
   *     more than once
   * @return the number of the new version, or the present one if nothing was changed
   */
  public CompletableFuture<Long> change(UnaryOperator<Map<String, String>> change) {
    return metrics.traced("configure", name, () -> results.ask(() -> write(change)));
  }

  /** Makes the entries of an earlier version valid again, as a new version. */
  public CompletableFuture<Long> rollback(long number) {
    return results.ask(
        () ->
            readVersions()
                .thenCompose(
                    all -> {
                      Version wanted =
                          all.stream()
                              .filter(each -> each.number() == number)
                              .findFirst()
                              .orElseThrow(
                                  () ->
                                      new NoSuchElementException(
                                          "version: %d (expected: one of %s)"
                                              .formatted(
                                                  number,
                                                  all.stream().map(Version::number).toList())));
                      return write(now -> wanted.entries());
                    }));
  }

  private CompletableFuture<Long> write(UnaryOperator<Map<String, String>> change) {
    return present()
        .thenCompose(
            now ->
                results
                    .from(() -> Map.copyOf(change.apply(new TreeMap<>(now.entries))))
                    .thenCompose(after -> write(now, after, change)));
  }

  private CompletableFuture<Long> write(
      Present now, Map<String, String> after, UnaryOperator<Map<String, String>> change) {
    if (after.equals(now.entries)) {
      return CompletableFuture.completedFuture(now.last);
    }
    CompletableFuture<TxnResponse> written =
        client.call(KVGrpc.getTxnMethod(), transaction(now, after));
    return written.thenCompose(
        answer ->
            answer.getSucceeded()
                ? CompletableFuture.completedFuture(now.last + 1)
                : write(change));
  }

  /**
   * What there is now.
   *
   * @param revision of etcd
   * @param last the number of the latest version; 0 without one
   */
  private record Present(long revision, Map<String, String> entries, long last) {}

  /** Other programs may write entries without a version: so these are read too. */
  private CompletableFuture<Present> present() {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    request
        .addSuccessBuilder()
        .setRequestRange(
            RangeRequest.newBuilder().setKey(entries).setRangeEnd(KeyMirror.afterPrefix(entries)));
    request
        .addSuccessBuilder()
        .setRequestRange(
            RangeRequest.newBuilder()
                .setKey(versions)
                .setRangeEnd(KeyMirror.afterPrefix(versions))
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setKeysOnly(true)
                .setLimit(1));
    CompletableFuture<TxnResponse> read = client.call(KVGrpc.getTxnMethod(), request.build());
    return read.thenApply(
        answer -> {
          Map<String, String> found = new TreeMap<>();
          for (KeyValue each : answer.getResponses(0).getResponseRange().getKvsList()) {
            found.put(
                each.getKey().substring(entries.size()).toStringUtf8(),
                each.getValue().toStringUtf8());
          }
          List<KeyValue> last = answer.getResponses(1).getResponseRange().getKvsList();
          return new Present(
              answer.getHeader().getRevision(),
              found,
              last.isEmpty() ? 0 : number(last.getFirst()));
        });
  }

  private long number(KeyValue version) {
    return Long.parseLong(version.getKey().substring(versions.size()).toStringUtf8());
  }

  private ByteString versionKey(long number) {
    return versions.concat(ByteString.copyFromUtf8(String.format(Locale.ROOT, "%010d", number)));
  }

  /** Writes what differs, if nobody has written a version or an entry since. */
  private TxnRequest transaction(Present now, Map<String, String> after) {
    long number = now.last + 1;
    Map<String, String> before = now.entries;
    ByteString version = versionKey(number);
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(Conditions.createdIn(version, 0))
            .addCompare(
                Compare.newBuilder()
                    .setKey(entries)
                    .setRangeEnd(KeyMirror.afterPrefix(entries))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.LESS)
                    .setModRevision(now.revision + 1));
    new TreeMap<>(after)
        .forEach(
            (name, value) -> {
              if (!value.equals(before.get(name))) {
                request
                    .addSuccessBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder()
                            .setKey(entries.concat(ByteString.copyFromUtf8(name)))
                            .setValue(ByteString.copyFromUtf8(value)));
              }
            });
    // What another program has deleted has no revision that could be compared.
    before.keySet().stream()
        .limit(UNCHANGED_MAX)
        .map(name -> Conditions.exists(entries.concat(ByteString.copyFromUtf8(name))))
        .forEach(request::addCompare);
    for (String name : before.keySet()) {
      if (!after.containsKey(name)) {
        request
            .addSuccessBuilder()
            .setRequestDeleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(entries.concat(ByteString.copyFromUtf8(name))));
      }
    }
    if (request.getSuccessCount() > CHANGES_MAX) {
      throw new IllegalArgumentException(
          "entries: %d changed (expected: at most %d at once)"
              .formatted(request.getSuccessCount(), CHANGES_MAX));
    }
    request
        .addSuccessBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(version)
                .setValue(
                    ByteString.copyFrom(JSON.encode(new StoredVersion(clock.instant(), after)))));
    request
        .addSuccessBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(versions)
                .setRangeEnd(versionKey(Math.max(0, number - VERSIONS_MAX + 1))));
    return request.build();
  }
}
