package io.quorate.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.wal.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests a simulated disk that has no free space. */
class FullDiskTest {

  @Test
  void a_full_disk_allows_overwrites_but_not_growth() throws IOException {
    SimDisk disk = new SimDisk();
    DiskFile file = disk.create("a");
    file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);

    disk.capacityBytes(0);

    assertThat(disk.usableBytes()).isZero();
    file.write(ByteBuffer.wrap(new byte[] {4, 5}), 0);
    assertThatThrownBy(() -> file.write(ByteBuffer.wrap(new byte[] {6, 7}), 2))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("No space left");
    assertThat(disk.contents("a")).containsExactly(4, 5, 6);
  }
}
