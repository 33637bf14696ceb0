package io.quorate.raft.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.EntryBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class AppendQueueTest {
  private final Queue<Runnable> reads = new ArrayDeque<>();
  private final List<String> sent = new ArrayList<>();
  private final AppendQueue queue =
      new AppendQueue(
          new Lanes(Runnable::run, Runnable::run, reads::add),
          append -> sent.add("after " + append.previousIndex()),
          () -> sent.add("lost"));

  private enum Source implements ReplicaStore.Entries {
    CACHE,
    DISK,
    GONE;

    @Override
    public boolean isAtHand() {
      return this == CACHE;
    }

    @Override
    public List<EntryBatch> read() throws IOException {
      if (this == GONE) {
        throw new IOException("compacted");
      }
      return List.of();
    }
  }

  private void add(long previous, Source entry) {
    queue.add(
        new AppendQueue.Header(1, previous, 1, previous + (entry == null ? 0 : 1), 0, 1), entry);
  }

  @Test
  void cached_appends_wait_for_a_read_and_empty_ones_are_merged() {
    add(0, Source.CACHE);
    add(1, Source.DISK);
    add(2, Source.CACHE);
    for (int i = 0; i < 100; i++) {
      add(3, null);
    }
    assertThat(sent).containsExactly("after 0");

    reads.remove().run();

    assertThat(sent).containsExactly("after 0", "after 1", "after 2", "after 3");
  }

  @Test
  void resent_windows_do_not_accumulate_behind_a_slow_read() {
    for (int i = 0; i < 100; i++) {
      add(0, Source.DISK);
      add(1, Source.CACHE);
    }

    reads.remove().run();

    assertThat(reads).isEmpty();
    assertThat(sent).containsExactly("after 0", "after 1");
  }

  @Test
  void a_failed_read_drops_the_appends_behind_it_and_no_later_ones() {
    add(0, Source.GONE);
    add(1, Source.CACHE);

    reads.remove().run();
    add(7, Source.CACHE);

    assertThat(sent).containsExactly("lost", "after 7");
  }
}
