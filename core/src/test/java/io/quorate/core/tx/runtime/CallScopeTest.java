package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.context.Scope;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.machine.TxEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests context propagation around participant calls, and the isolation of failing scopes. */
@Timeout(300)
class CallScopeTest {
  @TempDir Path directory;
  private Rig rig;
  private final ConcurrentLinkedQueue<String> seen = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void open() {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private Relay relay() {
    return Relay.of(ref -> {
      seen.add("works");
      return Relay.ok();
    });
  }

  /** Records when its scopes are entered and closed. */
  private final class RecordingScope implements CallScope {
    private final String name;

    RecordingScope(String name) {
      this.name = name;
    }

    @Override
    public void on(TxEvent event) {
      if (event instanceof TxEvent.Began) {
        seen.add(name + " began");
      }
    }

    @Override
    public Surroundings here() {
      Thread starter = Thread.currentThread();
      return () -> {
        assertThat(Thread.currentThread()).isNotEqualTo(starter);
        seen.add(name + " enters");
        return () -> seen.add(name + " leaves");
      };
    }

    @Override
    public Scope around(BranchRef ref) {
      Thread caller = Thread.currentThread();
      seen.add(name + " around " + ref.branch());
      return () -> seen.add(name + (Thread.currentThread() == caller ? " closes" : " elsewhere"));
    }
  }

  @Test
  void scopes_nest_around_the_begin_and_around_each_call() throws Exception {
    RuntimeConfig config =
        Rig.QUICK.withObserver(new RecordingScope("a")).withObserver(new RecordingScope("b"));
    try (TransactionRuntime runtime = rig.open(config, relay())) {
      assertThat(get(start(runtime, "t", "1"))).isInstanceOf(Outcome.Done.class);
    }
    assertThat(seen)
        .containsSubsequence("a enters", "b enters", "a began", "b began", "b leaves", "a leaves")
        .containsSubsequence("a around leg-0", "b around leg-0", "works", "b closes", "a closes");
  }

  /** Throws when it captures a context, opens a scope or closes one. */
  private static final class FailingScope implements CallScope {
    @Override
    public void on(TxEvent event) {}

    @Override
    public Surroundings here() {
      throw new AssertionError("here");
    }

    @Override
    public Scope around(BranchRef ref) {
      if (ref.branch().equals("leg-0")) {
        throw new IllegalStateException("around");
      }
      return () -> {
        throw new IllegalStateException("close");
      };
    }
  }

  @Test
  void a_failing_scope_affects_neither_the_transaction_nor_other_scopes() throws Exception {
    List<TxEvent> events = new CopyOnWriteArrayList<>();
    RuntimeConfig config =
        Rig.QUICK
            .withObserver(new FailingScope())
            .withObserver(new RecordingScope("b"))
            .withObserver(events::add);
    try (TransactionRuntime runtime = rig.open(config, relay())) {
      assertThat(get(start(runtime, "t", "2"))).isInstanceOf(Outcome.Done.class);
    }
    assertThat(seen)
        .containsSubsequence("b enters", "b began", "b leaves")
        .containsSubsequence("b around leg-0", "works", "b closes")
        .containsSubsequence("b around leg-1", "works", "b closes");
    assertThat(events).isNotEmpty();
  }
}
