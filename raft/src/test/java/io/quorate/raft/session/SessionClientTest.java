package io.quorate.raft.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.time.Timers;
import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Refusal;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the outcomes that a session client reports after lost responses, rejections and session
 * expiry.
 */
final class SessionClientTest {
  private static final Duration PAUSE = Duration.ofMillis(1);

  /** Counts the applied commands. */
  private static final class Counter implements StateMachine {
    int count;
    ByteBuffer latest;

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      latest = command;
      return new byte[] {(byte) ++count};
    }

    @Override
    public View snapshot() {
      return out -> out.write(count);
    }

    @Override
    public void restore(InputStream in) {
      throw new UnsupportedOperationException();
    }
  }

  private final Counter counter = new Counter();
  private final SessionMachine machine = new SessionMachine(counter, 1);
  private final Timers timers = Timers.system("session-doubt");
  private long index;

  /** The faults to inject into the next proposals, in order. */
  private final Deque<UnaryOperator<CompletableFuture<byte[]>>> faults = new ArrayDeque<>();

  @AfterEach
  void stop() {
    timers.close();
  }

  private CompletableFuture<byte[]> propose(byte[] command) {
    UnaryOperator<CompletableFuture<byte[]>> fault = faults.poll();
    if (fault == null) {
      return CompletableFuture.completedFuture(machine.apply(++index, ByteBuffer.wrap(command)));
    }
    return fault.apply(CompletableFuture.completedFuture(command));
  }

  private static UnaryOperator<CompletableFuture<byte[]>> fails(RaftException why) {
    return ignored -> CompletableFuture.failedFuture(why);
  }

  private UnaryOperator<CompletableFuture<byte[]>> losesResponse() {
    return command -> {
      byte[] lostResponse = machine.apply(++index, ByteBuffer.wrap(command.join()));
      assertThat(lostResponse).isNotEmpty();
      return CompletableFuture.failedFuture(unknown());
    };
  }

  private static RaftException unknown() {
    return new RaftException.Unknown("lost", null);
  }

  private static RaftException refused() {
    return new RaftException.Refused(Refusal.NOT_LEADER, 0);
  }

  private static RaftException stopped() {
    return new RaftException.Stopped("closed", null);
  }

  private SessionClient open() {
    return SessionClient.open(this::propose, timers, PAUSE).join();
  }

  /** Returns the exception with which a call failed. */
  private static Throwable failure(CompletableFuture<byte[]> call) {
    return call.handle((done, why) -> requireNonNull(why.getCause())).join();
  }

  /** Fills the window behind one call, which fails once the returned future is completed. */
  private CompletableFuture<Void> fillWindow(SessionClient client) {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    faults.add(command -> gate.thenCompose(opened -> CompletableFuture.failedFuture(stopped())));
    for (int i = 0; i < SessionMachine.ANSWERS_MAX; i++) {
      var unused = client.submit(new byte[1]);
    }
    counter.count = 0;
    return gate;
  }

  @ParameterizedTest
  @CsvSource({"10000, 0", "64, 1048576"})
  void submitted_calls_wait_in_order_up_to_the_limits(int calls, int bytes) {
    SessionClient client = open();
    CompletableFuture<Void> gate = fillWindow(client);
    byte[] command = new byte[bytes];
    client.submit(command).cancel(false);
    var queued = Stream.generate(() -> client.submit(command)).limit(calls).toList();

    assertThat(client.submit(new byte[1]).exceptionNow())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("queue is full");
    assertThatThrownBy(() -> client.call(new byte[1])).isInstanceOf(IllegalStateException.class);
    gate.complete(null);

    for (int i = 0; i < calls; i++) {
      assertThat(queued.get(i).resultNow()).containsExactly((byte) (i + 1));
    }
    assertThat(counter.count).isEqualTo(calls);
  }

  @Test
  void a_queued_command_is_a_copy() {
    SessionClient client = open();
    CompletableFuture<Void> gate = fillWindow(client);
    byte[] command = {7};
    var queued = client.submit(command);
    command[0] = 8;
    gate.complete(null);

    assertThat(queued).isCompleted();
    assertThat(counter.latest).isEqualTo(ByteBuffer.wrap(new byte[] {7}));
  }

  @Test
  void a_cancelled_call_is_not_sent_even_if_the_window_moves_during_its_callbacks() {
    SessionClient client = open();
    CompletableFuture<Void> gate = fillWindow(client);
    var queued = client.submit(new byte[1]);
    var unused = queued.whenComplete((reply, failure) -> gate.complete(null));

    queued.cancel(false);

    assertThat(client.submit(new byte[1]).resultNow()).containsExactly(1);
  }

  @Test
  void a_closed_client_sends_no_queued_or_later_call() {
    SessionClient client = open();
    CompletableFuture<Void> gate = fillWindow(client);
    var queued = client.submit(new byte[1]);
    client.close().join();
    long proposals = index;
    gate.complete(null);

    assertThat(queued.exceptionNow()).hasMessageContaining("not sent");
    assertThat(client.submit(new byte[1]).exceptionNow()).hasMessageContaining("not sent");
    assertThat(index).isEqualTo(proposals);
  }

  @Test
  void a_proposer_that_throws_blocks_neither_the_window_nor_the_queue() {
    SessionClient client = open();
    CompletableFuture<Void> gate = fillWindow(client);
    var queued = Stream.generate(() -> client.submit(new byte[1])).limit(200).toList();
    faults.add(command -> {
      throw new AssertionError("broken");
    });
    gate.complete(null);

    assertThat(queued.getFirst().exceptionNow()).hasMessage("broken");
    assertThat(counter.count).isEqualTo(199);
  }

  @Test
  void a_command_whose_response_was_lost_takes_effect_once() {
    SessionClient client = open();
    faults.add(losesResponse());
    faults.add(losesResponse());
    assertThat(client.call(new byte[1]).join()).containsExactly(1);
    assertThat(counter.count).isEqualTo(1);
  }

  @Test
  void a_stopped_node_yields_an_unknown_outcome_only_after_an_ambiguous_attempt() {
    SessionClient client = open();
    faults.add(fails(stopped()));
    assertThat(failure(client.call(new byte[1]))).isInstanceOf(RaftException.Stopped.class);
    faults.add(losesResponse());
    faults.add(fails(stopped()));
    assertThat(failure(client.call(new byte[1]))).isInstanceOf(RaftException.Unknown.class);
  }

  @Test
  void a_caller_can_stop_retries_only_if_no_attempt_may_have_been_applied() {
    SessionClient client = open();
    faults.add(fails(refused()));
    assertThat(failure(client.call(new byte[1], () -> false)))
        .isInstanceOf(RaftException.Refused.class);
    faults.add(losesResponse());
    faults.add(fails(refused()));
    assertThat(client.call(new byte[1], () -> false).join()).containsExactly(1);
    assertThat(counter.count).isEqualTo(1);
  }

  @Test
  void failed_calls_do_not_count_against_the_limit_of_open_calls() {
    SessionClient client = open();
    for (int i = 0; i <= SessionMachine.ANSWERS_MAX; i++) {
      faults.add(fails(refused()));
      assertThatThrownBy(client.call(new byte[1], () -> false)::join)
          .hasCauseInstanceOf(RaftException.Refused.class);
    }
    assertThat(client.call(new byte[1]).join()).containsExactly(1);
  }

  @Test
  void an_expired_session_reports_whether_its_command_may_have_been_applied() {
    SessionClient first = open();
    SessionClient second = open();
    assertThat(failure(first.call(new byte[1])))
        .isInstanceOfSatisfying(
            SessionExpiredException.class, e -> assertThat(e.mayHaveBeenApplied()).isFalse());
    faults.add(losesResponse());
    faults.add(command -> {
      SessionClient third = open();
      assertThat(third.session()).isPositive();
      return CompletableFuture.failedFuture(refused());
    });
    assertThat(failure(second.call(new byte[1])))
        .isInstanceOfSatisfying(
            SessionExpiredException.class, e -> assertThat(e.mayHaveBeenApplied()).isTrue());
    assertThat(counter.count).isEqualTo(1);
  }

  @Test
  void a_call_ends_when_the_timers_are_closed() {
    SessionClient client = open();
    timers.close();
    faults.add(fails(unknown()));
    assertThat(failure(client.call(new byte[1]))).isInstanceOf(RaftException.Unknown.class);
  }

  @Test
  void a_call_fails_with_what_its_retry_condition_throws() {
    SessionClient client = open();
    Error broken = new AssertionError("broken");
    faults.add(fails(refused()));
    var call =
        client.call(
            new byte[1],
            () -> {
              throw broken;
            });
    assertThat(call).isCompletedExceptionally();
    assertThat(failure(call)).isSameAs(broken);
    assertThat(client.call(new byte[1]).join()).containsExactly(1);
  }
}
