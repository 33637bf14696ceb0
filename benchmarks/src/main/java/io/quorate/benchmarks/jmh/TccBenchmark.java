package io.quorate.benchmarks.jmh;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.WorkDirectory;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccCoordinator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** TCC transactions of two participants that do nothing, on a file log, each confirmed. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@State(Scope.Benchmark)
public class TccBenchmark {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final AtomicLong next = new AtomicLong();
  private final Participant<Integer, Integer> first = idle("first");
  private final Participant<Integer, Integer> second = idle("second");
  private final Path directory = JmhRuns.work().resolve("tcc");
  private @Nullable TransactionLog log;
  private @Nullable TccCoordinator coordinator;

  private static final class Idle implements Resource<Integer, Integer> {
    @Override
    public Integer reserve(TccCall<Integer> call, Integer amount) {
      return amount;
    }

    @Override
    public void confirm(TccCall<Integer> call, Integer amount) {}

    @Override
    public void cancel(TccCall<Integer> call, Integer amount) {}
  }

  private static Participant<Integer, Integer> idle(String name) {
    return Participant.named(name, Integer.class, Integer.class).local(new Idle());
  }

  @Setup
  public void open() throws IOException, EpochHeldException {
    log = FileTransactionLog.open(WorkDirectory.emptied(directory));
    coordinator = TccCoordinator.open(log, first, second);
  }

  @TearDown
  public void close() throws IOException {
    requireNonNull(coordinator).close();
    requireNonNull(log).close();
    WorkDirectory.delete(directory);
  }

  @Benchmark
  @Threads(1)
  public void confirm1() throws LogFullException {
    confirm();
  }

  @Benchmark
  @Threads(64)
  public void confirm64() throws LogFullException {
    confirm();
  }

  private void confirm() throws LogFullException {
    TxId id = new TxId("tcc-" + next.getAndIncrement());
    Outcome<?> outcome =
        requireNonNull(coordinator).run(id, TIMEOUT, first.with(1), second.with(1));
    if (!(outcome instanceof Outcome.Done)) {
      throw new IllegalStateException(outcome + " (expected: Done)");
    }
  }
}
