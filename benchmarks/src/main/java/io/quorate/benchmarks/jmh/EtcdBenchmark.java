package io.quorate.benchmarks.jmh;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.raft.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * An etcd node with a million keys of 20 bytes and values of 80: how long a snapshot and its
 * restoration take. It also prints the memory used per key. It runs on one thread only, because the
 * state machine is not thread-safe and a copy per thread would distort the memory figure.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(value = 1, jvmArgs = "-Xmx4g")
@Warmup(iterations = 3)
@Measurement(iterations = 5)
public class EtcdBenchmark {
  private static final int KEYS = 1_000_000;
  private static final int VALUE_BYTES = 80;
  private static final int COLLECTIONS = 3;

  private EtcdMachine machine = new EtcdMachine(() -> 0, 0);
  private byte[] snapshot = {};

  /** Writes the keys. */
  @Setup
  public void fill(BenchmarkParams params) throws IOException {
    if (params.getThreads() > 1) {
      throw new IllegalArgumentException(
          "threads: "
              + params.getThreads()
              + " (expected: 1, as a state machine is single-threaded)");
    }
    long before = usedBytes();
    machine = new EtcdMachine(() -> 0, 0);
    for (int i = 0; i < KEYS; i++) {
      // Insert in scattered order, as applications with different key prefixes would.
      ByteString key =
          ByteString.copyFromUtf8(String.format(Locale.ROOT, "key/%016d", i * 7_919L % KEYS));
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(key)
              .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
              .build();
      machine.apply(i + 1, 1, ByteBuffer.wrap(Command.of(put)));
    }
    System.out.printf("memory: %d bytes per key%n", (usedBytes() - before) / KEYS);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(out);
    snapshot = out.toByteArray();
  }

  private static long usedBytes() {
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
    }
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private void write(OutputStream out) throws IOException {
    try (StateMachine.View view = machine.snapshot()) {
      view.writeTo(out);
    }
  }

  /** Serializes a snapshot and discards the bytes. */
  @Benchmark
  public void snapshot() throws IOException {
    write(OutputStream.nullOutputStream());
  }

  /** Restores an empty node. */
  @Benchmark
  public EtcdMachine restore() throws IOException {
    EtcdMachine empty = new EtcdMachine(() -> 0, 0);
    empty.restore(new ByteArrayInputStream(snapshot));
    return empty;
  }
}
