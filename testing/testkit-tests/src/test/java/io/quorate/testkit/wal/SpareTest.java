package io.quorate.testkit.wal;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.wal.WalFullException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.Operation.Kind;
import io.quorate.testkit.disk.SimDisk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that the log recovers from a transient failure to preallocate its next segment, the spare.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // A hang must fail.
class SpareTest {
  private static final String UNFINISHED = "spare.tmp";

  /** Appends until the log is full, and returns the exception. */
  private static WalFullException fill(WalWorld world) {
    for (int i = 0; i < 100; i++) {
      try {
        world.appendDurably(2000);
      } catch (WalFullException full) {
        return full;
      }
    }
    throw new AssertionError("the disk never became full");
  }

  /** Returns a log whose disk fails each of these operations on the unfinished spare once. */
  private static WalWorld failingOnce(Set<Kind> kinds) {
    WalWorld world = WalWorld.opened();
    Set<Kind> left = EnumSet.copyOf(kinds);
    world.disk.plan(op ->
        op.file().equals(UNFINISHED) && left.remove(op.kind()) ? new Fault.Fail(0) : Fault.NONE);
    return world;
  }

  private static void checkRecovers(WalWorld world) {
    assertThatThrownBy(() -> world.append(2000, true)).isInstanceOf(WalFullException.class);
    world.nanos += Duration.ofSeconds(1).toNanos();
    for (int i = 0; i < 30; i++) {
      world.appendDurably(2000);
    }
    world.close();
    world.reopenAndCheck();
    world.checkStillWorks();
  }

  @Test
  void a_preallocation_that_fails_at_any_step_is_retried() {
    for (Kind kind : Set.of(Kind.CREATE, Kind.WRITE, Kind.FORCE, Kind.RENAME)) {
      WalWorld world = failingOnce(EnumSet.of(kind));
      assertThat(fill(world)).hasRootCauseMessage("input/output error at %s %s", kind, UNFINISHED);
      checkRecovers(world);
    }
  }

  @Test
  void the_next_attempt_deletes_a_file_that_a_failed_cleanup_left() {
    for (Kind kind : Set.of(Kind.WRITE, Kind.FORCE, Kind.RENAME)) {
      WalWorld world = failingOnce(EnumSet.of(kind, Kind.DELETE));
      assertThat(fill(world).getCause().getCause().getSuppressed()).hasSize(1);
      checkRecovers(world);
    }
  }

  /**
   * Returns a disk that throws an {@link OutOfMemoryError} once, while the second segment is
   * preallocated.
   */
  private static SimDisk outOfMemoryAt(Kind kind, AtomicInteger injections) {
    SimDisk disk = new SimDisk();
    AtomicInteger created = new AtomicInteger();
    disk.plan(op -> {
      boolean spare = op.file().equals(UNFINISHED);
      created.addAndGet(spare && op.kind() == Kind.CREATE ? 1 : 0);
      if (spare && created.get() == 2 && op.kind() == kind && injections.getAndIncrement() == 0) {
        throw new OutOfMemoryError("injected");
      }
      return Fault.NONE;
    });
    return disk;
  }

  @Test
  void an_error_during_preallocation_rejects_appends_instead_of_blocking_them() {
    for (Kind kind : Set.of(Kind.CREATE, Kind.WRITE, Kind.FORCE, Kind.RENAME)) {
      AtomicLong nanos = new AtomicLong();
      AtomicInteger injections = new AtomicInteger();
      SimDisk disk = outOfMemoryAt(kind, injections);
      WalRuntime runtime = new WalRuntime(nanos::get, nanos::incrementAndGet, "a test", false);
      try (WriteAheadLog log = WriteAheadLog.open(disk, WalWorld.SMALL, runtime)) {
        WalFullException full = null;
        int appended = 0;
        while (full == null) {
          try {
            log.awaitDurable(log.append(1, 0, appended, 0, new byte[2000], true));
            appended++;
          } catch (WalFullException e) {
            full = e;
          }
        }
        assertThat(full).hasRootCauseInstanceOf(OutOfMemoryError.class);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        int retried = appended++;
        long end =
            await("the next preallocated segment")
                .ignoreExceptionsInstanceOf(WalFullException.class)
                .until(() -> log.append(1, 0, retried, 0, new byte[2000], true), position -> true);
        log.awaitDurable(end);
        for (int i = 1; i < 30; i++) {
          log.awaitDurable(log.append(1, 0, appended++, 0, new byte[2000], true));
        }
        int[] found = {0};
        log.replay(0, each -> each.word0() == found[0]++);
        assertThat(found[0]).isEqualTo(appended);
      }
      assertThat(injections.get()).isPositive();
      assertThat(disk.operations()).extracting(Operation::kind).contains(kind);
    }
  }
}
