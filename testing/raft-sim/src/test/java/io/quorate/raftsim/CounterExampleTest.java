package io.quorate.raftsim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.StateMachine;
import io.quorate.testsupport.Scaled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows how to test an application's state machine in the Raft simulator. */
final class CounterExampleTest {

  /** A replicated counter that each command increments. */
  private static final class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      value++;
      return bytes();
    }

    byte[] bytes() {
      return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    @Override
    public View snapshot() {
      byte[] copy = bytes();
      return out -> out.write(copy);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      value = new DataInputStream(in).readLong();
    }
  }

  @Tag("integration")
  @Tag("scaled")
  @Test
  void a_counter_never_decreases() {
    for (long seed = 1; seed <= Scaled.count(4, 20); seed++) {
      AtomicLong known = new AtomicLong();
      RaftSimulation.of(Counter::new)
          .nodes(3)
          .seed(seed)
          .workload(client -> {
            long before = known.get();
            client.propose(
                new byte[] {1},
                outcome -> {
                  if (outcome instanceof Outcome.Done done) {
                    long now = ByteBuffer.wrap(done.result()).getLong();
                    if (now <= before) {
                      throw new AssertionError(
                          "an increment returned "
                              + now
                              + ", but the counter was already "
                              + before);
                    }
                    known.accumulateAndGet(now, Math::max);
                  }
                });
          })
          .run()
          .requireSound();
    }
  }

  @Test
  void a_state_machine_that_ignores_snapshots_is_detected() {
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 40; seed++) {
                RaftSimulation.of(() ->
                        new StateMachine() {
                          private long value;

                          @Override
                          public byte[] apply(long index, ByteBuffer command) {
                            value++;
                            return new byte[0];
                          }

                          @Override
                          public View snapshot() {
                            long copy = value;
                            return out -> out.write(Long.toString(copy).getBytes());
                          }

                          @Override
                          public void restore(InputStream in) {
                            // The deliberate bug: the snapshot is ignored.
                          }
                        })
                    .seed(seed)
                    .workload(client -> client.propose(new byte[100], outcome -> {}))
                    .run()
                    .requireSound();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("snapshots-equal");
  }
}
