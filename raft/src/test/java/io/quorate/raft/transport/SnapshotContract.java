package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Message;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.testkit.seed.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The contract tests for snapshot transfer, which every transport must pass. Node 1 sends to node
 * 2.
 */
@Timeout(300)
public abstract class SnapshotContract {
  /** The snapshot size: several full chunks and a partial one. */
  private static final int BYTES = (5 << 20) + 123;

  private static final Message.InstallSnapshot INSTALL =
      new Message.InstallSnapshot(4, new SnapshotMark(9, 3, Membership.of(1, 2)), 7);

  private final Recorder first = new Recorder();
  private final Recorder second = new Recorder();
  private final MemorySnapshot original = MemorySnapshot.of(new SeededRandom(1).bytes(BYTES));
  private final MemorySnapshot copy = new MemorySnapshot(BYTES);
  private Transport one;
  private Transport two;

  /** Creates an unstarted transport for a node. */
  protected abstract Transport create(long node) throws Exception;

  /**
   * Called after a node has started, so that the subclass can give its address to the other nodes.
   */
  protected abstract void started(long node, Transport transport);

  @BeforeEach
  void startBoth() throws Exception {
    one = start(1, first);
    two = start(2, second);
  }

  private Transport start(long node, Receiver receiver) throws Exception {
    Transport transport = create(node);
    transport.start(receiver);
    started(node, transport);
    return transport;
  }

  @AfterEach
  void closeBoth() {
    one.close();
    two.close();
  }

  private boolean sent(MemorySnapshot snapshot) throws Exception {
    boolean arrived =
        one.sendSnapshot(6, 2, INSTALL, snapshot.source())
            .get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(snapshot.closed.await(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    return arrived;
  }

  private static boolean awaitLatch(CountDownLatch latch) throws InterruptedException {
    return latch.await(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void a_snapshot_arrives_intact() throws Exception {
    AtomicReference<Message.InstallSnapshot> install = new AtomicReference<>();
    second.sinks =
        message -> {
          install.set(message);
          return copy.sink(offset -> {});
        };
    assertThat(sent(original)).isTrue();
    assertThat(install.get()).isEqualTo(INSTALL);
    assertThat(copy.completed).isTrue();
    assertThat(copy.bytes()).isEqualTo(original.bytes());
    assertThat(copy.offsets).startsWith(0L).doesNotHaveDuplicates();
    assertThat(copy.aborted.getCount()).as("not aborted once complete").isOne();
  }

  @Test
  void an_empty_snapshot_arrives() throws Exception {
    second.sinks = message -> copy.sink(offset -> {});
    assertThat(sent(new MemorySnapshot(0))).isTrue();
    assertThat(copy.completed).isTrue();
    assertThat(copy.offsets).isEmpty();
  }

  @Test
  void an_interrupted_transfer_resumes_at_the_stored_offset() throws Exception {
    CountDownLatch half = new CountDownLatch(1);
    CountDownLatch gone = new CountDownLatch(1);
    second.sinks =
        message ->
            copy.sink(offset -> {
              if (offset >= BYTES / 2) {
                half.countDown();
                blockUntil(gone);
                throw new IOException("the node is going down");
              }
            });
    CompletableFuture<Boolean> outcome = one.sendSnapshot(6, 2, INSTALL, original.source());
    assertThat(awaitLatch(half)).isTrue();
    CompletableFuture<Void> closing = CompletableFuture.runAsync(two::close);
    // Unblock the sink, so that its write fails while the node is shutting down.
    gone.countDown();
    assertThat(outcome.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isFalse();
    closing.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(awaitLatch(copy.aborted)).isTrue();
    assertThat(copy.completed).isFalse();
    long storedBytes = copy.bytes().length;
    assertThat(storedBytes).isPositive();

    two = start(2, second);
    copy.offsets.clear();
    second.sinks = message -> copy.sink(offset -> {});
    assertThat(sent(original)).isTrue();
    assertThat(copy.offsets).startsWith(storedBytes);
    assertThat(copy.completed).isTrue();
    assertThat(copy.bytes()).isEqualTo(original.bytes());
  }

  private static void blockUntil(CountDownLatch until) {
    try {
      assertThat(awaitLatch(until)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void a_fully_stored_snapshot_is_completed_without_resending_it() throws Exception {
    MemorySnapshot whole = MemorySnapshot.of(original.bytes());
    second.sinks = message -> whole.sink(offset -> {});
    assertThat(sent(original)).isTrue();
    assertThat(whole.completed).isTrue();
    assertThat(whole.offsets).isEmpty();
  }

  @Test
  void a_transfer_fails_if_the_receiver_cannot_store_it() throws Exception {
    second.sinks =
        message ->
            copy.sink(offset -> {
              throw new IOException("no space");
            });
    assertThat(sent(original)).isFalse();
    assertThat(awaitLatch(copy.aborted)).isTrue();
    second.sinks =
        message -> {
          throw new IllegalStateException("no such group");
        };
    assertThat(sent(MemorySnapshot.of(original.bytes()))).isFalse();
  }

  @Test
  void a_transfer_fails_if_the_final_verification_fails() throws Exception {
    SnapshotSink sink = copy.sink(offset -> {});
    second.sinks =
        message ->
            new SnapshotSink() {
              @Override
              public long resumeAt() throws IOException {
                return sink.resumeAt();
              }

              @Override
              public void write(ByteBuffer bytes, long offset) throws IOException {
                sink.write(bytes, offset);
              }

              @Override
              public void complete() throws IOException {
                throw new IOException("another hash");
              }

              @Override
              public void abort() {
                sink.abort();
              }
            };
    assertThat(sent(original)).isFalse();
    assertThat(awaitLatch(copy.aborted)).isTrue();
  }

  @Test
  void a_transfer_fails_if_the_source_ends_early() throws Exception {
    second.sinks = message -> copy.sink(offset -> {});
    SnapshotBytes source = original.source();
    CompletableFuture<Boolean> outcome =
        one.sendSnapshot(
            6,
            2,
            INSTALL,
            new SnapshotBytes() {
              @Override
              public long size() {
                return BYTES + 1;
              }

              @Override
              public int read(ByteBuffer target, long offset) throws IOException {
                return source.read(target, offset);
              }

              @Override
              public void close() throws IOException {
                source.close();
              }
            });
    assertThat(outcome.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isFalse();
    assertThat(awaitLatch(original.closed)).isTrue();
    assertThat(copy.completed).isFalse();
  }

  @Test
  void a_transfer_to_an_unavailable_node_fails() throws Exception {
    two.close();
    assertThat(sent(original)).isFalse();
    MemorySnapshot other = MemorySnapshot.of(new byte[10]);
    assertThat(one.sendSnapshot(0, 77, INSTALL, other.source()).get()).isFalse();
    assertThat(awaitLatch(other.closed)).isTrue();
  }

  @Test
  void only_one_transfer_per_group_runs_at_a_time() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    second.sinks =
        message ->
            copy.sink(offset -> {
              begun.countDown();
              blockUntil(proceed);
            });
    CompletableFuture<Boolean> outcome = one.sendSnapshot(6, 2, INSTALL, original.source());
    assertThat(awaitLatch(begun)).isTrue();
    assertThat(sent(MemorySnapshot.of(new byte[10]))).isFalse();
    proceed.countDown();
    assertThat(outcome.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(sent(original)).as("after the first transfer has ended").isTrue();
  }
}
