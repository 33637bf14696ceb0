package io.quorate.testkit.wal;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalPoisonedException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the log with its real writer thread on a disk that stalls or fails. */
@Timeout(300)
@Tag("repeat")
class StalledDiskTest {
  /** The log never counts as idle, so it writes no seal records between the test's appends. */
  private final WalConfig config = WalWorld.SMALL.idleAfter(Duration.ofMinutes(1));

  private final SimDisk disk = new SimDisk();
  private final CountDownLatch stall = new CountDownLatch(1);

  /**
   * Releases a stalled operation before the log is closed, so that a failing test does not hang.
   */
  private interface Release extends AutoCloseable {
    @Override
    void close();
  }

  private WriteAheadLog openedThenStalled() {
    WriteAheadLog log = WriteAheadLog.open(disk, config, WalRuntime.threads());
    log.awaitDurable(log.append(1, 0, 0, 0, new byte[10], true));
    disk.plan(op -> op.kind() == Operation.Kind.FORCE ? new Fault.Stall(stall) : Fault.NONE);
    return log;
  }

  private static void awaitWaiting(Thread thread) {
    await().until(() -> thread.getState() == Thread.State.WAITING || !thread.isAlive());
    assertThat(thread.isAlive()).isTrue();
  }

  /** Returns whether the thread is waiting for queue space, rather than for the queue's lock. */
  private static boolean isWaitingForSpace(Thread appender) {
    return Arrays.stream(appender.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("awaitUninterruptibly"));
  }

  @Test
  void while_the_disk_stalls_appends_return_and_nothing_is_acknowledged() throws Exception {
    try (WriteAheadLog log = openedThenStalled();
        Release release = stall::countDown) {
      long durable = log.durablePosition();
      long position = log.append(1, 0, 1, 0, new byte[100], true);
      CompletableFuture<Void> future = log.whenDurable(position);
      Thread waiter = Thread.ofPlatform().start(() -> log.awaitDurable(position));
      awaitWaiting(waiter);
      assertThat(log.durablePosition()).isEqualTo(durable);
      assertThat(future).isNotDone();
      stall.countDown();
      waiter.join();
      future.get(30, TimeUnit.SECONDS);
      assertThat(log.durablePosition()).isGreaterThanOrEqualTo(position);
    }
  }

  @Test
  void an_fsync_does_not_acknowledge_records_queued_while_it_ran() throws Exception {
    List<CountDownLatch> reached = List.of(new CountDownLatch(1), new CountDownLatch(1));
    List<CountDownLatch> released = List.of(new CountDownLatch(1), new CountDownLatch(1));
    AtomicInteger forces = new AtomicInteger();
    try (WriteAheadLog log = WriteAheadLog.open(disk, config, WalRuntime.threads());
        Release release = () -> released.forEach(CountDownLatch::countDown)) {
      disk.plan(op -> {
        if (!isForce(op) || forces.get() >= 2) {
          return Fault.NONE;
        }
        int nth = forces.getAndIncrement();
        reached.get(nth).countDown();
        return new Fault.Stall(released.get(nth));
      });
      long first = log.append(1, 0, 1, 0, new byte[100], true);
      reached.get(0).await();
      long second = log.append(1, 0, 2, 0, new byte[100], true);
      released.get(0).countDown();
      reached.get(1).await();
      assertThat(log.durablePosition()).isEqualTo(first);
      released.get(1).countDown();
      log.awaitDurable(second);
    }
  }

  @Test
  void appends_that_queue_during_an_fsync_share_the_next_one() throws Exception {
    CountDownLatch forcing = new CountDownLatch(1);
    try (WriteAheadLog log = WriteAheadLog.open(disk, config, WalRuntime.threads());
        Release release = stall::countDown) {
      disk.plan(op -> {
        if (!isForce(op)) {
          return Fault.NONE;
        }
        forcing.countDown();
        return new Fault.Stall(stall);
      });
      long last = log.append(1, 0, 0, 0, new byte[10], true);
      forcing.await();
      for (int i = 1; i <= 64; i++) {
        last = log.append(1, 0, i, 0, new byte[10], true);
      }

      stall.countDown();
      log.awaitDurable(last);

      assertThat(log.forces()).isEqualTo(2);
    }
  }

  @Test
  void a_full_queue_blocks_appenders_and_an_interrupt_loses_nothing() throws Exception {
    List<Long> positions = new ArrayList<>();
    AtomicBoolean flagKept = new AtomicBoolean();
    try (WriteAheadLog log = openedThenStalled();
        Release release = stall::countDown) {
      Thread appender =
          Thread.ofPlatform()
              .start(() -> {
                for (int i = 0; i < 8; i++) {
                  positions.add(log.append(2, 0, i, 0, new byte[2900], true));
                }
                flagKept.set(Thread.currentThread().isInterrupted());
                log.awaitDurable(positions.getLast());
                flagKept.compareAndSet(true, Thread.currentThread().isInterrupted());
              });
      await().until(() -> isWaitingForSpace(appender));
      assertThat(positions.size()).isBetween(2, 7);
      appender.interrupt();
      awaitWaiting(appender);
      stall.countDown();
      appender.join();
    }
    assertThat(flagKept).isTrue();
    try (WriteAheadLog log = WriteAheadLog.open(disk, config, WalRuntime.threads())) {
      List<Long> found = new ArrayList<>();
      log.replay(0, each -> each.type() != 2 || found.add(each.end()));
      assertThat(found).isEqualTo(positions);
    }
  }

  @Test
  void a_failed_fsync_fails_all_waiters_and_is_never_retried() {
    WriteAheadLog log = WriteAheadLog.open(disk, config, WalRuntime.threads());
    long safe = log.append(1, 0, 0, 0, new byte[10], true);
    log.awaitDurable(safe);
    long forces = disk.operations().stream().filter(StalledDiskTest::isForce).count();
    AtomicBoolean failed = new AtomicBoolean();
    disk.plan(
        op -> isForce(op) && failed.compareAndSet(false, true) ? new Fault.Fail(0) : Fault.NONE);
    long lost = log.append(1, 0, 1, 0, new byte[10], true);
    CompletableFuture<Void> future = log.whenDurable(lost);
    assertThatThrownBy(() -> log.awaitDurable(lost))
        .isInstanceOfSatisfying(
            WalPoisonedException.class,
            poisoned -> assertThat(poisoned.durablePosition()).isEqualTo(safe))
        .hasMessageContaining("input/output error at FORCE");
    assertThatThrownBy(future::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(WalPoisonedException.class);
    assertThatThrownBy(() -> log.append(1, 0, 2, 0, new byte[10], false))
        .isInstanceOf(WalPoisonedException.class);
    log.awaitDurable(safe);
    assertThat(log.durablePosition()).isEqualTo(safe);
    assertThatThrownBy(log::close).isInstanceOf(WalPoisonedException.class);
    log.close();
    assertThat(disk.operations().stream().filter(StalledDiskTest::isForce).count())
        .isEqualTo(forces + 1);
    WriteAheadLog.open(disk, config, WalRuntime.threads()).close();
  }

  private static boolean isForce(Operation op) {
    return op.kind() == Operation.Kind.FORCE && op.file().endsWith(".wal");
  }

  @Test
  void a_blocking_future_callback_does_not_stall_the_writer() throws Exception {
    CountDownLatch later = new CountDownLatch(1);
    CountDownLatch chained = new CountDownLatch(1);
    try (WriteAheadLog log = openedThenStalled();
        Release release = later::countDown;
        Release resume = stall::countDown) {
      CompletableFuture<Void> blocked =
          log.whenDurable(log.append(1, 0, 0, 0, new byte[10], true))
              .thenRun(() -> {
                chained.countDown();
                awaitQuietly(later);
              });
      stall.countDown();
      chained.await();
      long next = log.append(1, 0, 1, 0, new byte[10], true);
      CompletableFuture.runAsync(() -> log.awaitDurable(next)).get(60, TimeUnit.SECONDS);
      assertThat(blocked).isNotDone();
      later.countDown();
      blocked.get(30, TimeUnit.SECONDS);
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
