package io.quorate.raftsim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.StateMachine;
import io.quorate.raftsim.node.SimStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** A state machine that concatenates its commands, so that its state shows its whole history. */
sealed class TextMachine implements StateMachine {
  String text = "";

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    text += UTF_8.decode(command);
    return text.getBytes(UTF_8);
  }

  @Override
  public View snapshot() {
    byte[] bytes = text.getBytes(UTF_8);
    return out -> out.write(bytes);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    text = new String(in.readAllBytes(), UTF_8);
  }

  /** Keeps the text in the store of its node. */
  static final class Durable extends TextMachine implements DurableStateMachine {
    private static final String KEY = "text";
    private final SimStore store;

    Durable(SimStore store) {
      this.store = store;
      text = new String(store.entries().getOrDefault(KEY, new byte[0]), UTF_8);
    }

    @Override
    public Map<String, byte[]> records() {
      return store.entries().headMap(KEY);
    }

    @Override
    public void commit(Map<String, byte[]> records) {
      Map<String, byte[]> batch = new HashMap<>(records);
      batch.put(KEY, text.getBytes(UTF_8));
      store.write(batch);
    }

    @Override
    public void sync() {
      store.sync();
    }
  }
}
