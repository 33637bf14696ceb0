package io.quorate.raft.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Random commands, with restarts and restores, get the same replies as from sessions in memory. */
class DurableSessionsTest {
  private static final long SEED = 7;

  private static class Indexes implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return new byte[(int) (index % 5)];
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  private static final class Store extends Indexes implements DurableStateMachine {
    private final Map<String, byte[]> records = new HashMap<>();

    @Override
    public Map<String, byte[]> records() {
      return records;
    }

    @Override
    public void commit(Map<String, byte[]> changes) {
      records.putAll(changes);
      records.values().removeIf(value -> value.length == 0);
    }

    @Override
    public void sync() {}
  }

  private static byte[] snapshot(StateMachine machine) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    machine.snapshot().writeTo(bytes);
    return bytes.toByteArray();
  }

  @Test
  void results_and_the_order_of_eviction_survive() throws IOException {
    System.out.println("seed " + SEED);
    SplittableRandom random = new SplittableRandom(SEED);
    SessionMachine model = new SessionMachine(new Indexes(), 4);
    Store store = new Store();
    DurableStateMachine durable = SessionMachine.durable(store, 4);
    for (long index = 1; index < 5_000; index++) {
      List<Long> open = List.copyOf(model.sessions.keySet());
      int kind = open.isEmpty() ? 0 : random.nextInt(12);
      long session = kind == 0 ? 0 : open.get(random.nextInt(open.size()));
      long number = index / 8 + 1 + random.nextInt(3);
      byte[] command =
          SessionCommand.encode(
              switch (kind) {
                case 0, 1 -> new SessionCommand.Open();
                case 2 -> new SessionCommand.Close(session);
                default ->
                    new SessionCommand.Call(
                        session, number, Math.max(0, number - 3), ByteBuffer.allocate(1));
              });
      byte[] expected = model.apply(index, ByteBuffer.wrap(command));
      if (random.nextInt(20) == 0) {
        durable.commit(Map.of());
        durable.restore(new ByteArrayInputStream(snapshot(model)));
      } else {
        assertThat(durable.apply(index, ByteBuffer.wrap(command))).isEqualTo(expected);
      }
      if (random.nextInt(4) == 0) {
        durable.commit(Map.of());
        durable = SessionMachine.durable(store, 4);
        assertThat(durable.records()).hasSizeLessThan(25);
        assertThat(snapshot(durable)).isEqualTo(snapshot(model));
      }
    }
  }
}
