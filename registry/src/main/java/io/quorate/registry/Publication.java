package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.LeaseKeeper;
import io.quorate.registry.internal.Watches;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the key of one instance in etcd, under the lease of the process. Each write is conditional
 * on the revision that it replaces, so a lost response is recognized, and a key that another
 * process has taken is never overwritten unnoticed.
 *
 * <p>Values in the layouts of other languages have neither an owner nor a status. There the lease
 * identifies the owner, and the key is deleted while the instance is not serving.
 *
 * <p>Used on the {@link EventLoop}.
 */
final class Publication {
  private static final Logger log = LoggerFactory.getLogger(Publication.class);
  private static final Retry PAUSES =
      new Retry(Duration.ofMillis(100), Duration.ofSeconds(5), Integer.MAX_VALUE, 1);

  /** A key that was deleted is written again within this time. */
  private static final Duration REPAIR = Duration.ofMillis(500);

  /**
   * Our key is watched from then on: what happens before is told then. Many instances that start
   * together are to be found first.
   */
  private static final Duration SETTLED = Duration.ofMillis(200);

  private final EventLoop loop;
  private final EtcdClient client;
  private final Watches watches;
  private final LeaseKeeper lease;
  private final ServiceLayout layout;
  private final ByteString key;
  private final String owner;
  private final Consumer<RegistrationEvent> events;
  private Instance instance;

  /** The revision of our key; 0 if it is not there. */
  private long written;

  /** The revision in which we deleted the key; 0 if we have written it since. */
  private long withdrawn;

  /** The lease of the last write; no key has the initial value. */
  private long writtenUnder = -1;

  private long epoch = 1;

  /** Whether others have seen the instance before. */
  private boolean wasPublished;

  private volatile boolean isPublished;

  /** Whether a later registration has the key. */
  private boolean isReplaced;

  /** The present write; done while there is none. */
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

  /** The value of the last write; empty if that was a deletion. */
  private ByteString value = ByteString.EMPTY;

  /** Whether the instance has changed since the last write began. */
  private boolean isChanged;

  private int failures;
  private Timers.Timer next = () -> {};
  private Watches.@Nullable Watcher watcher;

  /** Whether the key will be watched soon. */
  private boolean isSettling;

  private boolean isClosed;

  Publication(
      EventLoop loop,
      EtcdClient client,
      Watches watches,
      LeaseKeeper lease,
      ServiceLayout layout,
      String owner,
      Instance instance,
      Consumer<RegistrationEvent> events) {
    this.loop = loop;
    this.client = client;
    this.watches = watches;
    this.lease = lease;
    this.layout = layout;
    this.key = layout.key(instance);
    this.owner = owner;
    this.instance = instance;
    this.events = events;
  }

  /** Writes what is not there yet; also after a new lease was granted. */
  void publish() {
    if (isClosed || isReplaced) {
      return;
    }
    if (!writing.isDone()) {
      isChanged = true;
    } else if (lease.id() == 0) {
      lease.begin(); // It calls back.
    } else {
      write(lease.id());
    }
  }

  /** Writes the key if it is not there. */
  void restore() {
    if (!isPublished) {
      publish();
    }
  }

  void change(Instance changed) {
    instance = changed;
    publish();
  }

  ByteString key() {
    return key;
  }

  Instance instance() {
    return instance;
  }

  /** Whether others can see it; any thread. */
  boolean isPublished() {
    return isPublished;
  }

  private void write(long under) {
    next.cancel();
    isChanged = false;
    value = layout.write(instance, owner, epoch);
    writtenUnder = under;
    TxnRequest.Builder request =
        TxnRequest.newBuilder().addCompare(Conditions.writtenIn(key, written));
    if (value.isEmpty()) {
      request.addSuccess(deletion());
    } else {
      request
          .addSuccessBuilder()
          .setRequestPut(PutRequest.newBuilder().setKey(key).setLease(under).setValue(value));
    }
    request.addFailureBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
    CompletableFuture<TxnResponse> answer = client.call(KVGrpc.getTxnMethod(), request.build());
    writing = answer;
    var unused =
        answer.whenComplete(
            (done, failed) -> {
              if (isClosed) {
                return;
              }
              if (failed != null) {
                failed(under, failed);
              } else if (done.getSucceeded()) {
                published(done.getHeader().getRevision());
              } else {
                refused(done);
              }
            });
  }

  private void failed(long under, Throwable why) {
    Status status = Status.fromThrowable(why);
    if (status.getCode() == Status.Code.NOT_FOUND) {
      unpublished("the lease has ended");
      written = 0;
      lease.ended(under); // Publishes again under the next one, if that is not there already.
    } else if (failures == 0) {
      log.warn(
          "registry.publish.failed key={} why={} {}",
          key.toStringUtf8(),
          status.getCode(),
          status.getDescription());
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && String.valueOf(status.getDescription()).contains("database space")
        && written != 0
        && instance.status() == Instance.Status.DRAINING) {
      // A full etcd still accepts a plain deletion, which also takes the instance out of service.
      var unused = client.call(KVGrpc.getDeleteRangeMethod(), deletion().getRequestDeleteRange());
    }
    failures++;
    next = loop.again(PAUSES, failures, this::publish);
  }

  private void published(long revision) {
    failures = 0;
    written = value.isEmpty() ? 0 : revision;
    withdrawn = value.isEmpty() ? revision : 0;
    if (!isPublished) {
      isPublished = true;
      wasPublished = true;
      events.accept(new RegistrationEvent.Published(revision));
    }
    if (watcher == null && !isSettling) {
      isSettling = true;
      var unused =
          loop.after(
              SETTLED,
              () -> {
                isSettling = false;
                if (!isClosed && watcher == null) {
                  watch(revision + 1);
                }
              });
    }
    if (isChanged) {
      publish();
    }
  }

  /**
   * The key is not as it was: it is gone, or our own write was not answered, or it has another
   * owner.
   */
  private void refused(TxnResponse answer) {
    List<KeyValue> found = answer.getResponses(0).getResponseRange().getKvsList();
    if (found.isEmpty()) {
      deleted(); // The watcher may report that later.
      publish();
      return;
    }
    KeyValue present = found.getFirst();
    if (isOwn(present) && present.getValue().equals(value)) {
      published(present.getModRevision());
    } else if (isOwn(present)) {
      written = present.getModRevision();
      publish();
    } else if (wasPublished) {
      replaced(present);
      watch(answer.getHeader().getRevision() + 1);
    } else {
      // That of the process before, whose lease has not ended yet.
      written = present.getModRevision();
      StoredInstance other = read(present);
      epoch = other == null ? 1 : other.epochOrZero() + 1;
      publish();
    }
  }

  private boolean isOwn(KeyValue present) {
    if (!layout.isQuorate()) {
      return present.getLease() == writtenUnder;
    }
    StoredInstance stored = read(present);
    return stored != null && owner.equals(stored.owner());
  }

  private void deleted() {
    written = 0;
    if (!value.isEmpty()) {
      unpublished("the key was deleted");
    }
  }

  private static @Nullable StoredInstance read(KeyValue present) {
    try {
      return StoredInstance.read(present.getValue());
    } catch (RuntimeException unreadable) {
      return null;
    }
  }

  private void unpublished(String why) {
    if (isPublished) {
      isPublished = false;
      log.warn("registry.instance.lost key={} why={}", key.toStringUtf8(), why);
      events.accept(new RegistrationEvent.Lost(why));
    }
  }

  private void replaced(KeyValue by) {
    isPublished = false;
    isReplaced = true;
    Instance other = instance;
    try {
      other = layout.read(instance.service(), instance.id(), by.getValue());
    } catch (RuntimeException unreadable) {
      // The event then names our own instance, which has the same key.
    }
    log.error("registry.instance.replaced key={} by={}", key.toStringUtf8(), other);
    events.accept(new RegistrationEvent.Replaced(other));
  }

  private void watch(long from) {
    if (watcher != null) {
      watcher.close();
    }
    watcher = watches.watch(key, ByteString.EMPTY, from, new KeyListener());
  }

  private final class KeyListener implements Watches.Listener {
    @Override
    public void changed(List<Event> seen) {
      Event last = seen.getLast();
      KeyValue now = last.getKv();
      if (now.getModRevision() <= Math.max(written, withdrawn)) {
        return;
      }
      if (last.getType() == Event.EventType.DELETE) {
        isReplaced = false;
        deleted();
        if (!lease.isOverdue()) {
          next.cancel();
          next = loop.after(loop.jitter(REPAIR), Publication.this::publish);
        }
        return;
      }
      if (isOwn(now)) {
        written = now.getModRevision(); // Its answer is on the way.
      } else if (!isReplaced) {
        written = 0;
        replaced(now);
      }
    }

    @Override
    public void connected(boolean isConnected) {
      // The lease tells whether the key is still there.
    }

    /** Reads instead of writing, which would send an event to every view of the service. */
    @Override
    public void resumed() {
      var unused =
          client
              .call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build())
              .whenComplete(
                  (found, failed) -> {
                    KeyValue present =
                        failed != null || found.getKvsCount() == 0
                            ? KeyValue.getDefaultInstance()
                            : found.getKvs(0);
                    isReplaced &= failed != null || (found.getKvsCount() > 0 && !isOwn(present));
                    if (present.getModRevision() != written || !present.getValue().equals(value)) {
                      publish();
                    }
                  });
    }

    @Override
    public void lost(String why) {
      watcher = null;
      isReplaced = false;
      publish(); // The comparison finds out what has happened.
    }
  }

  /**
   * Deletes the key, if it is still ours. Others are told before that the instance ends: one that
   * vanishes without a word may only have lost its registration.
   */
  CompletableFuture<Void> close() {
    if (isClosed) {
      return CompletableFuture.completedFuture(null);
    }
    isClosed = true;
    next.cancel();
    if (watcher != null) {
      watcher.close();
    }
    return writing
        .handle((done, failed) -> null)
        .thenCompose(
            done ->
                instance.status() == Instance.Status.DRAINING || !layout.isQuorate()
                    ? CompletableFuture.completedFuture(null)
                    : sayGoodbye())
        .thenCompose(done -> delete());
  }

  private CompletableFuture<Void> sayGoodbye() {
    Instance leaving = instance.status(Instance.Status.DRAINING);
    return ifOurs(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(StoredInstance.of(leaving, owner, epoch).write())
                        .setIgnoreLease(true))
                .build())
        .thenAccept(isAnswered -> {});
  }

  private RequestOp deletion() {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  /** Without an answer this goes on while the lease lives, and with it the key. */
  private CompletableFuture<Void> delete() {
    return ifOurs(deletion())
        .thenAccept(
            isAnswered -> {
              if (!isAnswered && lease.id() != 0) {
                failures++;
                next =
                    loop.again(
                        PAUSES,
                        failures,
                        () -> {
                          var unused = delete();
                        });
              }
            });
  }

  /**
   * Changes the key if it has our name. The member that was called may have died: then the next one
   * is asked.
   *
   * @return whether etcd has answered
   */
  private CompletableFuture<Boolean> ifOurs(RequestOp operation) {
    Compare isLatest =
        layout.isQuorate() ? Conditions.has(key, value) : Conditions.under(key, writtenUnder);
    return ifOurs(operation, isLatest)
        .exceptionallyCompose(failed -> ifOurs(operation, isLatest))
        .exceptionally(failed -> false);
  }

  /** Nobody knows what became of writes without an answer: the owner's name counts. */
  private CompletableFuture<Boolean> ifOurs(RequestOp operation, Compare condition) {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(condition)
            .addSuccess(operation)
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    CompletableFuture<TxnResponse> asked = client.call(KVGrpc.getTxnMethod(), request);
    return asked.thenCompose(
        answer -> {
          List<KeyValue> found =
              answer.getSucceeded()
                  ? List.of()
                  : answer.getResponses(0).getResponseRange().getKvsList();
          return !found.isEmpty() && isOwn(found.getFirst())
              ? ifOurs(operation, Conditions.writtenIn(key, found.getFirst().getModRevision()))
              : CompletableFuture.completedFuture(true);
        });
  }
}
