package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SmallFileTest {
  private static final int OPERATIONS = 6;

  private static ByteBuffer content(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
  }

  private static long read(SimDisk disk) throws IOException {
    return new SmallFile(disk, "file").read().orElseThrow().getLong();
  }

  private static void failToOverwrite(SimDisk disk, long value, int operation) {
    disk.plan(FaultPlan.at(disk.changes() + operation, new Fault.Fail(100)));
    assertThatThrownBy(() -> new SmallFile(disk, "file").overwrite(content(value)))
        .hasMessageContaining("input/output error");
  }

  @Test
  void a_value_that_was_read_survives_any_two_failed_writes_on_a_full_disk() throws IOException {
    for (int seed = 0; seed < 30 * OPERATIONS * OPERATIONS; seed++) {
      SimDisk disk = new SimDisk();
      new SmallFile(disk, "file").write(content(1));
      disk.capacityBytes(0);
      failToOverwrite(disk, 2, seed % OPERATIONS);
      SimDisk restarted = disk.afterProcessDeath();
      long found = read(restarted);
      failToOverwrite(restarted, 3, seed / OPERATIONS % OPERATIONS);

      assertThat(read(restarted.afterPowerLoss(Choices.seeded(seed))))
          .as("seed " + seed)
          .isIn(found, 3L);
    }
  }
}
