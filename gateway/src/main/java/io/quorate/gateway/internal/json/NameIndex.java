package io.quorate.gateway.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable hash table that looks up names by their UTF-8 bytes, without creating a string. */
final class NameIndex<T> {
  private final List<byte[]> names = new ArrayList<>();
  private final List<T> values = new ArrayList<>();

  /** Open addressing, at most half full. A slot holds an index into the lists plus one, or 0. */
  private final int[] slots;

  NameIndex(Map<String, T> entries) {
    slots = new int[4 * Integer.highestOneBit(entries.size() | 1)];
    for (Map.Entry<String, T> entry : entries.entrySet()) {
      byte[] name = entry.getKey().getBytes(UTF_8);
      names.add(name);
      values.add(entry.getValue());
      slots[slot(name, 0, name.length)] = names.size();
    }
  }

  /** Looks up the current string of the input. */
  @Nullable T find(JsonInput in) {
    int entry = slots[slot(in.text, in.start, in.end)];
    return entry == 0 ? null : values.get(entry - 1);
  }

  private int slot(byte[] text, int start, int end) {
    int hash = 0;
    for (int i = start; i < end; i++) {
      hash = 31 * hash + text[i];
    }
    int slot = hash & (slots.length - 1);
    for (; slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
      byte[] name = names.get(slots[slot] - 1);
      if (Arrays.equals(name, 0, name.length, text, start, end)) {
        break;
      }
    }
    return slot;
  }
}
