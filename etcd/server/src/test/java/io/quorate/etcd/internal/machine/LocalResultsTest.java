package io.quorate.etcd.internal.machine;

import static io.quorate.etcd.Client.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.api.PutRequest;
import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Refusal;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A follower and its leader, between which the test delivers entries and responses. */
class LocalResultsTest {
  private final EtcdMachine leader = new EtcdMachine(() -> 0, 0);
  private final LocalResults follower = new LocalResults(new EtcdMachine(() -> 0, 0), 0x1234_5678L);
  private final CompletableFuture<byte[]> response = new CompletableFuture<>();
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private byte[] entry = {};

  private final class Forwarding implements Group {
    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      entry = command;
      return response;
    }

    @Override
    public <T> CompletableFuture<T> read(Supplier<T> lookup) {
      return caughtUp.thenApply(done -> lookup.get());
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  private CompletableFuture<byte[]> put() {
    return follower.propose(
        new Forwarding(), Command.of(PutRequest.newBuilder().setKey(bytes("key")).build()));
  }

  private byte[] apply(StateMachine at) {
    return at.apply(1, 1, ByteBuffer.wrap(entry));
  }

  @Test
  void a_write_completes_when_the_follower_applies_it() {
    CompletableFuture<byte[]> result = put();
    response.complete(apply(leader));
    assertThat(result).isNotDone();
    apply(follower);
    assertThat(result.getNow(null)).isEqualTo(response.join());
  }

  @Test
  void a_lost_response_does_not_lose_the_result() {
    CompletableFuture<byte[]> result = put();
    response.completeExceptionally(new RaftException.Unknown("too large", null));
    apply(follower);
    assertThat(result.getNow(null)).isEqualTo(apply(leader));
  }

  @Test
  void the_command_of_another_node_completes_nothing() {
    CompletableFuture<byte[]> result = put();
    var unused =
        new LocalResults(leader, 0x8765_4321L)
            .propose(
                new Forwarding(), Command.of(PutRequest.newBuilder().setKey(bytes("key")).build()));
    apply(follower);
    assertThat(result).isNotDone();
  }

  @Test
  void a_write_that_arrives_in_a_snapshot_has_the_leaders_result() {
    CompletableFuture<byte[]> result = put();
    response.complete(apply(leader));
    caughtUp.complete(null);
    assertThat(result.getNow(null)).isEqualTo(response.join());
  }

  @Test
  void a_refused_read_leaves_the_outcome_unknown_so_that_the_write_is_not_repeated() {
    CompletableFuture<byte[]> result = put();
    response.complete(apply(leader));
    caughtUp.completeExceptionally(new RaftException.Refused(Refusal.NOT_LEADER, 0));
    assertThatThrownBy(result::join).hasCauseInstanceOf(RaftException.Unknown.class);
  }

  @Test
  void a_refused_write_fails_immediately() {
    CompletableFuture<byte[]> result = put();
    response.completeExceptionally(new RaftException.Refused(Refusal.NOT_LEADER, 0));
    assertThatThrownBy(result::join).hasCauseInstanceOf(RaftException.Refused.class);
  }
}
