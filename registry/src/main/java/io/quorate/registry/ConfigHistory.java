package io.quorate.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.registry.Configuration.Version;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.KeyMirror;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the versions of one configuration in etcd. Used on the event loop.
 *
 * <p>A version is a JSON document under {@code NAME/NUMBER}, written in the same transaction as the
 * change. If both do not fit into one request, the document is first written in parts under {@code
 * NAME:parts/NUMBER/ID/INDEX}, and the transaction stores only a reference to them. Parts of
 * attempts that lost a race or crashed are deleted when a version in parts is committed or expires.
 * Other changes do not touch those keys, so their etcd user needs no permission for them.
 */
final class ConfigHistory {
  static final int VERSIONS_MAX = 50;

  private static final Logger log = LoggerFactory.getLogger(ConfigHistory.class);
  private static final int PART_BYTES = 1 << 20;
  private static final Codec<StoredVersion> VERSION = Codec.json(StoredVersion.class);
  private static final Codec<Reference> REFERENCE = Codec.json(Reference.class);

  record StoredVersion(Instant at, Map<String, String> entries) {}

  /**
   * The value of a version that is stored in parts. It has no {@code at}, so a release that does
   * not support parts rejects it instead of reading it as a version without entries.
   */
  record Reference(@Nullable String parts, @Nullable Integer count) {}

  private final EtcdClient client;
  private final ByteString versions;
  private final ByteString parts;

  /**
   * Creates the history.
   *
   * @param versions the key prefix, which ends with the name and a slash
   */
  ConfigHistory(EtcdClient client, ByteString versions) {
    this.client = client;
    this.versions = versions;
    parts = key(versions.substring(0, versions.size() - 1), ":parts/");
  }

  private static ByteString key(ByteString prefix, String rest) {
    return prefix.concat(ByteString.copyFromUtf8(rest));
  }

  private static ByteString key(ByteString prefix, long number) {
    return key(prefix, String.format(Locale.ROOT, "%010d", number));
  }

  private ByteString partsOf(long number, String id) {
    return key(key(parts, number), "/" + id + "/");
  }

  /** Returns the request for the keys of all versions, newest first. */
  RangeRequest.Builder keys() {
    return RangeRequest.newBuilder()
        .setKey(versions)
        .setRangeEnd(KeyMirror.afterPrefix(versions))
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .setKeysOnly(true);
  }

  long number(KeyValue version) {
    return Long.parseLong(version.getKey().substring(versions.size()).toStringUtf8());
  }

  /** Returns the numbers of the stored versions, newest first. */
  CompletableFuture<List<Long>> numbers() {
    return client
        .call(KVGrpc.getRangeMethod(), keys().build())
        .thenApply(found -> found.getKvsList().stream().map(this::number).toList());
  }

  /** Reads all versions, one at a time: together they may exceed the size of a gRPC message. */
  CompletableFuture<List<Version>> readAll() {
    return numbers()
        .thenCompose(numbers -> {
          List<Version> all = new ArrayList<>();
          CompletableFuture<Void> done = completedFuture(null);
          for (long number : numbers) {
            done =
                done.thenCompose(previous -> read(number))
                    .thenAccept(found -> found.ifPresent(all::add));
          }
          return done.thenApply(last -> List.copyOf(all));
        });
  }

  /** Reads one version; empty if it does not exist or is corrupt. */
  CompletableFuture<Optional<Version>> read(long number) {
    return get(key(versions, number))
        .thenCompose(value ->
            value.isEmpty() ? completedFuture(Optional.empty()) : resolve(number, value.get()));
  }

  private CompletableFuture<Optional<Version>> resolve(long number, ByteString value) {
    Optional<Reference> reference = decode(REFERENCE, number, value);
    if (reference.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    String id = reference.get().parts();
    Integer count = reference.get().count();
    CompletableFuture<ByteString> document =
        id == null || count == null
            ? completedFuture(value)
            : readParts(partsOf(number, id), 0, count);
    return document.thenApply(json ->
        decode(VERSION, number, json)
            .map(stored -> new Version(number, stored.at(), stored.entries())));
  }

  /** Concatenates the parts. A missing part truncates the document, so that decoding it fails. */
  private CompletableFuture<ByteString> readParts(ByteString prefix, int index, int count) {
    if (index >= count) {
      return completedFuture(ByteString.EMPTY);
    }
    return get(key(prefix, index))
        .thenCompose(part ->
            part.isEmpty()
                ? completedFuture(ByteString.EMPTY)
                : readParts(prefix, index + 1, count).thenApply(part.get()::concat));
  }

  private <T> Optional<T> decode(Codec<T> codec, long number, ByteString json) {
    try {
      return Optional.of(codec.decode(json.toByteArray()));
    } catch (PayloadException corrupt) {
      log.error(
          "registry.config.version.unreadable key={} why={}",
          key(versions, number).toStringUtf8(),
          corrupt.getMessage());
      return Optional.empty();
    }
  }

  private CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return client
        .call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build())
        .thenApply(found -> found.getKvsList().stream().findFirst().map(KeyValue::getValue));
  }

  /** Returns the condition that no writer has committed this number yet. */
  Compare isUnused(long number) {
    return Conditions.createdIn(key(versions, number), 0);
  }

  /**
   * Prepares a version, and returns the operations that commit it and delete the oldest one. The
   * transaction that contains them must have the condition {@link #isUnused}.
   *
   * @param inlineBytesMax the space that the transaction has left for the document
   */
  CompletableFuture<List<RequestOp>> prepare(Version version, long inlineBytesMax) {
    long number = version.number();
    ByteString document =
        ByteString.copyFrom(VERSION.encode(new StoredVersion(version.at(), version.entries())));
    String id = UUID.randomUUID().toString();
    ByteString own = partsOf(number, id);
    ByteString value = document;
    CompletableFuture<?> written = completedFuture(null);
    boolean isInParts = document.size() > inlineBytesMax;
    if (isInParts) {
      int count = Math.ceilDiv(document.size(), PART_BYTES);
      value = ByteString.copyFrom(REFERENCE.encode(new Reference(id, count)));
      for (int index = 0; index < count; index++) {
        int from = index * PART_BYTES;
        ByteString part = document.substring(from, Math.min(document.size(), from + PART_BYTES));
        // If the condition fails here, it also fails for the commit.
        TxnRequest request =
            TxnRequest.newBuilder()
                .addCompare(isUnused(number))
                .addSuccess(put(key(own, index), part))
                .build();
        written = written.thenCompose(previous -> client.call(KVGrpc.getTxnMethod(), request));
      }
    }
    RequestOp put = put(key(versions, number), value);
    return written
        .thenCompose(done -> isInParts ? completedFuture(true) : hasParts(number - VERSIONS_MAX))
        .thenApply(cleansParts -> commit(number, put, own, cleansParts));
  }

  private CompletableFuture<Boolean> hasParts(long number) {
    if (number < 1) {
      return completedFuture(false);
    }
    return get(key(versions, number))
        .thenApply(value ->
            value
                .flatMap(json -> decode(REFERENCE, number, json))
                .filter(reference -> reference.parts() != null)
                .isPresent());
  }

  private List<RequestOp> commit(long number, RequestOp put, ByteString own, boolean cleansParts) {
    long oldest = Math.max(0, number - VERSIONS_MAX + 1);
    List<RequestOp> operations = new ArrayList<>();
    operations.add(put);
    operations.add(delete(versions, key(versions, oldest)));
    if (cleansParts) {
      operations.add(delete(parts, key(parts, oldest)));
      operations.add(delete(key(parts, number), own));
      operations.add(delete(KeyMirror.afterPrefix(own), key(parts, number + 1)));
    }
    return operations;
  }

  static RequestOp put(ByteString key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))
        .build();
  }

  /** Returns the deletion of a range, or of one key if {@code end} is empty. */
  static RequestOp delete(ByteString key, ByteString end) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end))
        .build();
  }
}
