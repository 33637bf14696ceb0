package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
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
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One place in the queue for a lock. Each contender has a key under the same prefix; the oldest one
 * owns the lock. A contender watches only the key before its own, so that a release wakes one.
 *
 * <p>The revision in which the key was created is the fencing token: each owner's is greater than
 * that of all before it.
 *
 * <p>Used on the {@link EventLoop}.
 */
final class WaitQueue {
  private static final Retry PAUSES =
      new Retry(Duration.ofMillis(50), Duration.ofSeconds(2), Integer.MAX_VALUE, 1);

  private final EventLoop loop;
  private final EtcdClient client;
  private final Watches watches;
  private final LeaseKeeper lease;
  private final ByteString prefix;
  private final ByteString end;
  private final ByteString key;
  private final ByteString value;

  /** Completes with the token when the lock is ours, or fails when the place is given up. */
  private final CompletableFuture<Long> owned = new CompletableFuture<>();

  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  /** Whether etcd has shown an older key, and its deletion would be reported without delay. */
  private boolean isBlocked;

  private boolean leavesWhenBlocked;
  private boolean isDenied;

  /**
   * The revision in which our key was created; 0 while it is not there, and then nothing is
   * watched.
   */
  private long token;

  /** The number of the latest question to etcd: answers to earlier ones say nothing any more. */
  private long questions;

  private int failures;
  private Timers.Timer next = () -> {};
  private Watches.@Nullable Watcher watcher;
  private volatile boolean isOver;

  /**
   * A place that is not taken yet.
   *
   * @param prefix of all contenders' keys
   * @param end after all of them
   * @param name of this contender, unique
   * @param value for people, or for those who observe an election
   */
  WaitQueue(
      EventLoop loop,
      EtcdClient client,
      Watches watches,
      LeaseKeeper lease,
      ByteString prefix,
      ByteString end,
      String name,
      ByteString value) {
    this.loop = loop;
    this.client = client;
    this.watches = watches;
    this.lease = lease;
    this.prefix = prefix;
    this.end = end;
    this.key = prefix.concat(ByteString.copyFromUtf8(name));
    this.value = value;
  }

  CompletableFuture<Long> owned() {
    return owned;
  }

  /** Completes with the reason when the lock may have been lost. */
  CompletableFuture<String> lost() {
    return lost;
  }

  /** Completes when the place was given up, and the first attempt to delete its key has ended. */
  CompletableFuture<Void> left() {
    return left;
  }

  /** Returns whether etcd has denied the latest request. */
  boolean isDenied() {
    return isDenied;
  }

  private static boolean isDenial(@Nullable Throwable failed) {
    Status status = failed == null ? Status.OK : Status.fromThrowable(failed);
    return status.getCode() == Status.Code.PERMISSION_DENIED
        || "etcdserver: user name is empty".equals(status.getDescription());
  }

  boolean isOver() {
    return isOver;
  }

  /** Gives the place up as soon as the lock is known to have another holder, which may be now. */
  void leaveWhenBlocked() {
    leavesWhenBlocked = true;
    blocked(isBlocked);
  }

  private void blocked(boolean now) {
    isBlocked = now && !owned.isDone();
    if (isBlocked && leavesWhenBlocked) {
      leave(new CancellationException());
    }
  }

  ByteString key() {
    return key;
  }

  /** Whether the place was given up, or the lease may end soon; any thread. */
  boolean isEnding() {
    return isOver || lease.isEnding();
  }

  /** Takes a place at the end; also after a new lease was granted. */
  void enter() {
    if (isOver || token != 0) {
      return;
    }
    questions++;
    if (lease.id() == 0) {
      lease.begin(); // It calls back.
      return;
    }
    long under = lease.id();
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(Conditions.createdIn(key, 0))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    request
        .addSuccessBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(under));
    ask(
        request.build(),
        under,
        answer -> {
          if (answer.getSucceeded()) {
            token = answer.getHeader().getRevision();
          } else {
            // An earlier answer was lost.
            token = answer.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
          }
          lookAhead();
        });
  }

  private interface Answer {
    void accept(TxnResponse answer);
  }

  /** Sends a request until it is answered; a lease that has ended puts us at the end again. */
  private void ask(TxnRequest request, long under, Answer then) {
    ask(request, under, then, ++questions);
  }

  private void ask(TxnRequest request, long under, Answer then, long number) {
    if (number != questions) {
      return;
    }
    CompletableFuture<TxnResponse> asked = client.call(KVGrpc.getTxnMethod(), request);
    var unused =
        asked.whenComplete(
            (answer, failed) -> {
              isDenied = isDenial(failed);
              if (isOver) {
                delete(under); // It may have come after the first one.
              } else if (number != questions) {
                return; // The key that it is about may be gone.
              } else if (failed == null) {
                failures = 0;
                then.accept(answer);
              } else if (Status.fromThrowable(failed).getCode() == Status.Code.NOT_FOUND) {
                lease.ended(under);
              } else {
                failures++;
                next = loop.again(PAUSES, failures, () -> ask(request, under, then, number));
              }
            });
  }

  /** Finds the key before ours; none means that the lock is ours. */
  private void lookAhead() {
    stopWatching();
    TxnRequest.Builder request =
        TxnRequest.newBuilder().addCompare(Conditions.createdIn(key, token));
    request
        .addSuccessBuilder()
        .setRequestRange(
            RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(end)
                .setMaxCreateRevision(token - 1)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(1)
                .setKeysOnly(true));
    ask(
        request.build(),
        lease.id(),
        answer -> {
          if (!answer.getSucceeded()) {
            keyIsGone("its key was deleted");
            return;
          }
          List<KeyValue> ahead = answer.getResponses(0).getResponseRange().getKvsList();
          long seen = answer.getHeader().getRevision();
          if (ahead.isEmpty()) {
            watch(key, seen);
            if (owned.complete(token)) {
              checkLease();
            }
          } else {
            blocked(true);
            watch(ahead.getFirst().getKey(), seen);
          }
        });
  }

  private void watch(ByteString watched, long seen) {
    if (!isOver) {
      watcher = watches.watch(watched, ByteString.EMPTY, seen + 1, new DeletionListener());
    }
  }

  private void stopWatching() {
    isBlocked = false;
    if (watcher != null) {
      watcher.close();
      watcher = null;
    }
  }

  private final class DeletionListener implements Watches.Listener {
    @Override
    public void changed(List<Event> events) {
      if (events.stream().anyMatch(each -> each.getType() == Event.EventType.DELETE)) {
        if (owned.isDone()) {
          keyIsGone("its key was deleted");
        } else {
          lookAhead();
        }
      }
    }

    @Override
    public void connected(boolean isConnected) {
      blocked(isConnected); // A holder relies on its lease instead.
    }

    @Override
    public void resumed() {
      lookAhead();
    }

    @Override
    public void lost(String why) {
      watcher = null;
      lookAhead();
    }
  }

  /** The lease is checked when it could end, with time to stop before that. */
  private void checkLease() {
    if (isOver) {
      return;
    }
    if (lease.isEnding()) {
      lose("the lease was not renewed in time");
    } else {
      next = loop.after(lease.untilEnding(), this::checkLease);
    }
  }

  /** A new lease was granted: keys under the one before are gone. */
  void leaseReplaced() {
    if (token != 0) {
      keyIsGone("the lease has ended");
    } else {
      enter();
    }
  }

  private void keyIsGone(String why) {
    if (owned.isDone()) {
      lose(why);
    } else if (!isOver) {
      token = 0;
      stopWatching(); // The key before the old one says nothing about the next place.
      enter();
    }
  }

  private void lose(String why) {
    if (!isOver) {
      lost.complete(why);
      leave(new CancellationException());
    }
  }

  /**
   * Gives the place up, whether it holds the lock or not; it never acquires the lock afterwards.
   *
   * @param why fails {@link #owned} if that has not completed
   */
  void leave(RuntimeException why) {
    if (isOver) {
      return;
    }
    isOver = true;
    owned.completeExceptionally(why);
    next.cancel();
    stopWatching();
    delete(lease.id());
  }

  /** Others wait for the key to go: this is tried until it succeeds, or the lease has ended. */
  private void delete(long under) {
    CompletableFuture<?> deleted =
        client.call(
            KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(key).build());
    var unused =
        deleted.whenComplete(
            (done, failed) -> {
              left.complete(null);
              if (failed != null && lease.id() == under && !(isDenial(failed) && token == 0)) {
                failures++;
                loop.again(PAUSES, failures, () -> delete(under));
              }
            });
  }
}
