package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Closes a server while its durable state machine restores a snapshot. */
@Timeout(300)
class CloseDuringRestoreTest {
  @TempDir Path files;
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Thread> restoring = new CompletableFuture<>();

  private final class Store implements DurableStateMachine {
    private final Consumer<InputStream> reading;

    Store(Consumer<InputStream> reading) {
      this.reading = reading;
    }

    @Override
    public void restore(InputStream in) {
      calls.clear();
      restoring.complete(Thread.currentThread());
      reading.accept(in);
      calls.add("returned");
    }

    @Override
    public Map<String, byte[]> records() {
      calls.add("records");
      return Map.of();
    }

    @Override
    public void commit(Map<String, byte[]> records) {
      calls.add("commit");
    }

    @Override
    public void sync() {
      calls.add("sync");
    }

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      calls.add("apply");
      return new byte[0];
    }

    @Override
    public View snapshot() {
      calls.add("snapshot");
      return out -> {};
    }
  }

  private void closeDuring(Consumer<InputStream> reading) throws IOException {
    BackupTest.copy(BackupTest.backUp(files), files.resolve("new"));
    try (RaftServer server =
        RaftServer.open(
            ServerConfig.of(1, files.resolve("new")),
            Group.STORAGE,
            new LocalNetwork().transport(1))) {
      RaftNode node =
          server.join(
              ReplicaConfig.of(CoreConfig.defaults(1), 0), Membership.NONE, new Store(reading));
      get(restoring);
      node.execute(() -> calls.add("task"));
    }
  }

  @Test
  void the_stream_fails_and_a_restore_that_ignores_that_is_not_committed() throws IOException {
    closeDuring(in -> await().until(() -> catchThrowable(in::read) instanceof IOException));
    assertThat(calls).contains("returned").doesNotContain("commit");
  }

  @Tag("integration")
  @Test
  void no_call_starts_after_the_state_machine_was_abandoned() throws Exception {
    Semaphore gate = new Semaphore(0);
    closeDuring(in -> gate.acquireUninterruptibly());
    gate.release();
    get(restoring).join();
    assertThat(calls).containsExactly("returned");
  }
}
