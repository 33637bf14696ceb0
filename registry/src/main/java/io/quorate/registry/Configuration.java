package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.EtcdError;
import io.quorate.registry.internal.KeyMirror;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Reads and changes a named configuration. Every change is one etcd transaction, and creates a
 * version that can be restored later. The last 50 versions are kept.
 *
 * <p>Other programs, such as etcdctl, may write entries directly. The next change first records the
 * state that they left as a version of its own, so that it can be restored too.
 *
 * <p>A configuration holds up to 3 MiB of names and values. One change, or one rollback, may affect
 * any number of entries, but must fit into an etcd request of 1.5 MiB.
 *
 * <p><b>Order.</b> The changes and rollbacks that one {@link Registry} makes to a configuration
 * take effect in the order of their calls. If a request to etcd fails, those that wait behind it
 * fail without being sent. A change that got no response may still take effect, but not after a
 * later one has succeeded. Cancelling a future does not withdraw its change, and reads do not wait
 * for changes.
 *
 * <p>The first change after one that got no response creates a version even if it has no effect. A
 * state with entries that are not UTF-8 is not recorded as a version.
 *
 * <p><b>Threads.</b> Thread-safe; no method waits for etcd.
 */
public final class Configuration {
  /** The maximum size of all names and values, below gRPC's default message limit of 4 MiB. */
  static final int BYTES_MAX = 3 << 20;

  /** etcd's default limit for the operations, and for the conditions, of a transaction. */
  private static final int OPERATIONS_MAX = 128;

  /** The operations that a transaction keeps free for {@link ConfigHistory#prepare}. */
  private static final int VERSION_OPERATIONS = 8;

  /**
   * The size of nested transactions. etcd's limit applies to the sum of the sizes along each path
   * of the tree, so this allows more operations than fit into a request.
   */
  private static final int NESTED_OPERATIONS = 24;

  /**
   * A past state of a configuration.
   *
   * @param number 1 for the first version
   * @param at when the version was recorded, by the writer's clock
   */
  public record Version(long number, Instant at, Map<String, String> entries) {
    public Version {
      entries = Map.copyOf(entries);
    }
  }

  /**
   * The configuration at one revision of etcd.
   *
   * @param entries has U+FFFD for the bytes of {@code stored} that are not UTF-8
   * @param latest the number of the latest version, or 0 if there is none
   */
  private record State(
      long revision, StoredEntries stored, Map<String, String> entries, long latest) {}

  private final String name;
  private final RegistryMetrics metrics;
  private final Results results;
  private final WriteOrder order;
  private final EtcdClient client;
  private final InstantSource clock;
  private final ByteString prefix;
  private final ConfigHistory history;

  Configuration(
      String name,
      RegistryMetrics metrics,
      Results results,
      WriteOrder order,
      EtcdClient client,
      InstantSource clock,
      ByteString entries,
      ByteString versions) {
    this.name = name;
    this.metrics = metrics;
    this.results = results;
    this.order = order;
    this.client = client;
    this.clock = clock;
    this.prefix = entries;
    this.history = new ConfigHistory(client, versions);
  }

  /** Reads the current entries. Fails with an {@link IllegalStateException} if one is not UTF-8. */
  public CompletableFuture<Map<String, String>> entries() {
    return results.callOnLoop(() -> read().thenApply(state -> Map.copyOf(state.stored.decode())));
  }

  /** Reads the stored versions, newest first. A corrupt version is skipped and logged. */
  public CompletableFuture<List<Version>> history() {
    return results.callOnLoop(history::readAll);
  }

  /**
   * Changes entries atomically. After a concurrent change, the function is applied again to the new
   * entries. A concurrent deletion by another program is detected among the first 126 entries, or
   * the first 22 if more than 120 entries change; otherwise it takes effect as if it came later.
   *
   * @param change receives the current entries and returns all entries of the new version; may be
   *     called more than once. Later changes wait for it
   * @return the number of the version that has those entries, which is the latest one if nothing
   *     changed; fails with an {@link IllegalArgumentException} if the change is too large, and
   *     with an {@link IllegalStateException} if it keeps an entry that is not UTF-8 in etcd
   */
  public CompletableFuture<Long> change(UnaryOperator<Map<String, String>> change) {
    return submit(0, change);
  }

  private CompletableFuture<Long> submit(long bytes, UnaryOperator<Map<String, String>> change) {
    return metrics.traced(
        "configure", name, () -> order.submit(prefix, bytes, () -> write(change)));
  }

  /**
   * Replaces all entries with those of a YAML or properties file, as one {@link #change}. The file
   * is read by {@link ConfigFormat#read} on the calling thread.
   *
   * @throws IllegalArgumentException if the file is invalid, or has no entries: an empty file is
   *     more likely a mistake than a request to delete everything
   */
  public CompletableFuture<Long> load(Path file) throws IOException {
    Map<String, String> loaded = ConfigFormat.read(file);
    if (loaded.isEmpty()) {
      throw new IllegalArgumentException(file + ": no entries (expected: at least one)");
    }
    return submit(bytes(loaded), current -> loaded);
  }

  /**
   * Restores the entries of an earlier version atomically, as a new version.
   *
   * @return the number of the new version; fails with a {@link NoSuchElementException} if the
   *     history does not contain the requested one
   */
  public CompletableFuture<Long> rollback(long number) {
    return order.submit(
        prefix,
        0,
        () ->
            history
                .read(number)
                .thenCompose(found ->
                    found.isPresent() ? write(current -> found.get().entries()) : missing(number)));
  }

  private CompletableFuture<Long> missing(long number) {
    return history
        .numbers()
        .thenApply(all -> {
          throw new NoSuchElementException(
              "version: %d (expected: one of %s)"
                  .formatted(number, all.stream().filter(each -> each != number).toList()));
        });
  }

  private CompletableFuture<State> read() {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    request
        .addSuccessBuilder()
        .setRequestRange(
            RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyMirror.afterPrefix(prefix)));
    request.addSuccessBuilder().setRequestRange(history.keys().setLimit(1));
    return client.call(KVGrpc.getTxnMethod(), request.build()).thenApply(this::state);
  }

  private State state(TxnResponse response) {
    StoredEntries stored =
        new StoredEntries(prefix.size(), response.getResponses(0).getResponseRange().getKvsList());
    List<KeyValue> latest = response.getResponses(1).getResponseRange().getKvsList();
    return new State(
        response.getHeader().getRevision(),
        stored,
        stored.decodeLeniently(),
        latest.isEmpty() ? 0 : history.number(latest.getFirst()));
  }

  private CompletableFuture<Long> write(UnaryOperator<Map<String, String>> change) {
    return read()
        .thenCompose(state ->
            order
                .apply(() -> Map.copyOf(change.apply(new TreeMap<>(state.entries))))
                .thenCompose(desired -> write(state, desired, change)));
  }

  private CompletableFuture<Long> write(
      State state, Map<String, String> desired, UnaryOperator<Map<String, String>> change) {
    state.stored.requireRepairedIn(desired);
    // Built first, so that a change that is too large is rejected before anything is written.
    TxnRequest update = transaction(state, desired);
    return isRecorded(state)
        .thenCompose(isRecorded -> {
          long present = isRecorded ? state.latest : state.latest + 1;
          // Using up the next number keeps a change that is still in transit from committing.
          boolean isInDoubt = order.configurationsInDoubt().contains(prefix);
          long next = desired.equals(state.entries) && !isInDoubt ? present : present + 1;
          CompletableFuture<Boolean> recorded =
              isRecorded
                  ? completedFuture(true)
                  : commit(transaction(state, state.entries), present, state.entries);
          return recorded
              .thenCompose(isDone ->
                  isDone && next > present
                      ? commit(update, next, desired)
                      : completedFuture(isDone))
              .thenCompose(isDone -> isDone ? completedFuture(next) : write(change));
        });
  }

  /** Returns false if another program has changed entries since the latest version. */
  private CompletableFuture<Boolean> isRecorded(State state) {
    if (!state.stored.areValid()) {
      return completedFuture(true); // A version holds only text, so it would restore other bytes.
    }
    if (state.latest == 0) {
      return completedFuture(state.entries.isEmpty());
    }
    return history
        .read(state.latest)
        .thenApply(found -> found.isPresent() && found.get().entries().equals(state.entries));
  }

  /** Runs the transaction together with its version; false if another writer came first. */
  private CompletableFuture<Boolean> commit(
      TxnRequest update, long number, Map<String, String> entries) {
    return history
        .prepare(
            new Version(number, clock.instant(), entries),
            RequestLimit.BYTES_MAX - update.getSerializedSize())
        .thenCompose(version ->
            client.call(
                KVGrpc.getTxnMethod(),
                update.toBuilder()
                    .addCompare(history.isUnused(number))
                    .addAllSuccess(version)
                    .build()))
        .thenApply(TxnResponse::getSucceeded)
        .whenComplete((isCommitted, failed) -> {
          if (failed != null && EtcdError.mayTakeEffectLater(failed)) {
            order.configurationsInDoubt().add(prefix);
          } else if (failed == null && isCommitted) {
            order.configurationsInDoubt().remove(prefix);
          }
        });
  }

  /**
   * Returns a transaction that writes the differences, provided the entries are unchanged since
   * read.
   */
  private TxnRequest transaction(State state, Map<String, String> desired) {
    List<RequestOp> operations = differences(state, desired);
    boolean isFlat = operations.size() <= OPERATIONS_MAX - VERSION_OPERATIONS;
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addAllSuccess(isFlat ? operations : nest(operations))
            .addCompare(
                Compare.newBuilder()
                    .setKey(prefix)
                    .setRangeEnd(KeyMirror.afterPrefix(prefix))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.LESS)
                    .setModRevision(state.revision + 1));
    // The range comparison cannot detect a deleted key, so also require the keys to exist. Two of
    // the allowed comparisons are reserved for the range and the version number.
    state.stored.keys().stream()
        .limit((isFlat ? OPERATIONS_MAX : NESTED_OPERATIONS) - 2)
        .forEach(entry -> request.addCompare(Conditions.exists(entry.getKey())));
    TxnRequest built = request.build();
    RequestLimit.require("change", built.getSerializedSize(), RequestLimit.BYTES_MAX);
    // If other programs have exceeded the limit, a change that does not add to it is accepted.
    RequestLimit.require("entries", bytes(desired), Math.max(BYTES_MAX, bytes(state.entries)));
    return built;
  }

  private List<RequestOp> differences(State before, Map<String, String> after) {
    List<RequestOp> operations = new ArrayList<>();
    new TreeMap<>(after)
        .forEach((entry, value) -> {
          if (!value.equals(before.entries.get(entry))) {
            operations.add(ConfigHistory.put(key(entry), ByteString.copyFromUtf8(value)));
          }
        });
    for (KeyValue entry : before.stored.keys()) {
      if (!after.containsKey(before.stored.name(entry))) {
        operations.add(ConfigHistory.delete(entry.getKey(), ByteString.EMPTY));
      }
    }
    return operations;
  }

  /** Arranges operations as a tree of unconditional transactions, which etcd applies atomically. */
  private static List<RequestOp> nest(List<RequestOp> operations) {
    if (operations.size() <= NESTED_OPERATIONS) {
      return operations;
    }
    List<RequestOp> groups = new ArrayList<>();
    for (int from = 0; from < operations.size(); from += NESTED_OPERATIONS) {
      List<RequestOp> group =
          operations.subList(from, Math.min(operations.size(), from + NESTED_OPERATIONS));
      groups.add(
          RequestOp.newBuilder()
              .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(group))
              .build());
    }
    return nest(groups);
  }

  private ByteString key(String entry) {
    return prefix.concat(ByteString.copyFromUtf8(entry));
  }

  private static long bytes(Map<String, String> entries) {
    return entries.entrySet().stream()
        .mapToLong(each -> (each.getKey() + each.getValue()).getBytes(UTF_8).length)
        .sum();
  }
}
