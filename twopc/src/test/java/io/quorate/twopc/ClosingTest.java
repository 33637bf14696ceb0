package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no background work is still running after a coordinator has closed. */
class ClosingTest {

  /**
   * If close returned earlier, the application could close data sources that the scan still uses.
   */
  @Test
  void close_waits_for_a_running_recovery_scan(@TempDir Path directory) throws Exception {
    SqlInterceptor a = new SqlInterceptor(Postgres.shared().newDatabase());
    TwoPhaseConfig longTimeout = Banks.CONFIG.withCallTimeout(Duration.ofMinutes(1));
    Banks banks =
        new Banks(directory, longTimeout, a.dataSource(), Postgres.shared().newDatabase());
    CountDownLatch scanStarted = new CountDownLatch(1);
    CountDownLatch resumeScan = new CountDownLatch(1);
    List<String> ends = new CopyOnWriteArrayList<>();
    a.watch(sql -> {
      if (sql.contains("gid, prepared")) {
        scanStarted.countDown();
        try {
          resumeScan.await();
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        }
        ends.add("swept");
      }
    });
    Thread sweeping = Thread.ofPlatform().start(banks::sweep);
    scanStarted.await();
    Thread closing =
        Thread.ofPlatform()
            .start(() -> {
              banks.coordinator.close();
              ends.add("closed");
            });
    await().until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
    resumeScan.countDown();
    closing.join();
    sweeping.join();
    assertThat(ends).containsExactly("swept", "closed");
    banks.close();
  }
}
