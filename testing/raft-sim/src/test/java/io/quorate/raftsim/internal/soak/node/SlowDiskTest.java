package io.quorate.raftsim.internal.soak.node;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.DiskFile;
import io.quorate.core.wal.FileSystemDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlowDiskTest {
  @TempDir Path directory;

  @Test
  void an_fsync_blocks_until_the_delay_is_removed() throws Exception {
    SlowDisk disk = new SlowDisk(new FileSystemDisk(directory));
    try (DiskFile file = disk.create("a")) {
      disk.delay(Duration.ofDays(1));
      Thread fsyncThread = Thread.ofPlatform().start(() -> force(file));
      await()
          .failFast(() -> !fsyncThread.isAlive())
          .until(fsyncThread::getState, Thread.State.TIMED_WAITING::equals);
      disk.delay(Duration.ZERO);
      fsyncThread.join();
      file.force();
    }
  }

  @Test
  void a_slow_disk_still_stores_written_data() throws IOException {
    SlowDisk disk = new SlowDisk(new FileSystemDisk(directory));
    disk.delay(Duration.ofMillis(1));
    try (DiskFile file = disk.create("a")) {
      file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
      file.force();
      disk.syncDirectory();
    }
    try (DiskFile file = disk.open("a")) {
      assertThat(file.size()).isEqualTo(3);
    }
    assertThat(disk.list()).containsExactly("a");
  }

  private static void force(DiskFile file) {
    try {
      file.force();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
