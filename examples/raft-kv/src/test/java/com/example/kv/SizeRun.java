package com.example.kv;

import static com.example.kv.Processes.check;

import com.google.protobuf.ByteString;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import jdk.jfr.consumer.RecordingFile;

/** Loads 2 GiB of incompressible data into nodes with 256 MiB of heap and default settings. */
public final class SizeRun {
  private static final int MIB = 1 << 20;
  private static final int VALUE_BYTES = 64 << 10;
  private static final int SMALL_KEYS = 200 * (MIB / VALUE_BYTES);
  private static final int LARGE_KEYS = 2048 * (MIB / VALUE_BYTES);
  private static final int CLIENTS = 8;

  private SizeRun() {}

  public static void main(String[] args) throws Exception {
    check(
        Files.getFileStore(Path.of(".")).getUsableSpace() > 20L << 30,
        "this run needs 20 GiB of free disk space");
    try (var cluster = new Cluster(Map.of());
        WatchService watcher = FileSystems.getDefault().newWatchService()) {
      List<WatchKey> watches = new ArrayList<>();
      for (int node = 0; node < Cluster.SIZE; node++) {
        watches.add(
            cluster
                .directory(node)
                .resolve("raft/snapshots-0")
                .register(watcher, StandardWatchEventKinds.ENTRY_CREATE));
      }
      fill(cluster, 0, SMALL_KEYS);
      long small = restartEach(cluster);
      fill(cluster, SMALL_KEYS, LARGE_KEYS);
      long snapshots = newSnapshots(watches);
      long large = restartEach(cluster);
      System.err.printf(
          "snapshots: %d, ratio of restart reads: %.2f%n", snapshots, (double) large / small);

      replaceUnderLoad(cluster);
      check(newSnapshots(watches) > 0, "the watcher missed the snapshot for the empty node");
      System.out.println("an empty node caught up under load");
      check(snapshots == 0, snapshots + " snapshots were written while all nodes were up");
      System.out.println("no snapshot was written while all nodes were up");
      check(
          large <= 1.5 * small,
          "restarts read %d bytes (expected: <= 1.5 * %d)".formatted(large, small));
      System.out.println("a restart with 2 GiB read at most 1.5 times as much as with 200 MiB");
    }
  }

  private static long newSnapshots(List<WatchKey> watches) {
    return watches.stream()
        .flatMap(watch -> watch.pollEvents().stream())
        .filter(event -> event.context().toString().endsWith(".snapshot"))
        .count();
  }

  private static String key(int index) {
    return "key-%08d".formatted(index);
  }

  private static ByteString value(int index) {
    byte[] bytes = new byte[VALUE_BYTES];
    new SplittableRandom(index).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static void fill(Cluster cluster, int from, int to) {
    long start = System.nanoTime();
    var next = new AtomicInteger(from);
    Runnable writer =
        () -> {
          try (KvClient client = cluster.client()) {
            for (int i = next.getAndIncrement(); i < to; i = next.getAndIncrement()) {
              client.put(key(i), value(i));
            }
          }
        };
    IntStream.range(0, CLIENTS)
        .mapToObj(i -> CompletableFuture.runAsync(writer, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
    cluster.awaitHealthy();
    System.err.printf("filled to %d MiB in %d s%n", to / (MIB / VALUE_BYTES), secondsSince(start));
  }

  /**
   * Kills and restarts each node, and returns the bytes that they read from their Raft directories
   * until they had caught up, as recorded by Java Flight Recorder.
   */
  private static long restartEach(Cluster cluster) throws Exception {
    long total = 0;
    for (int node = 0; node < Cluster.SIZE; node++) {
      Path recording = Files.createTempFile(Processes.RUN, "kv-" + node + "-", ".jfr");
      cluster.kill(node);
      cluster.start(
          node,
          "-XX:StartFlightRecording:settings=none,+jdk.FileRead#enabled=true,+jdk.FileRead#threshold=0ms,+jdk.FileRead#throttle=off,filename="
              + recording);
      cluster.awaitCaughtUp(node);
      cluster.stop(node); // Writes the recording.
      String raft = cluster.directory(node).resolve("raft").toString();
      long bytes =
          RecordingFile.readAllEvents(recording).stream()
              .filter(event -> event.getEventType().getName().equals("jdk.FileRead"))
              .filter(event -> String.valueOf(event.getString("path")).startsWith(raft))
              .mapToLong(event -> event.getLong("bytesRead"))
              .sum();
      check(bytes > MIB, "the reads of the log were not recorded");
      System.err.printf("kv-%d read %d MiB at its restart%n", node, bytes / MIB);
      total += bytes;
      cluster.start(node);
      cluster.awaitHealthy();
    }
    return total;
  }

  private static void replaceUnderLoad(Cluster cluster) throws Exception {
    int node = 2;
    long start = System.nanoTime();
    var next = new AtomicInteger(LARGE_KEYS);
    var load =
        new Load(
            cluster,
            2,
            (client, number) -> {
              int index = next.getAndIncrement();
              client.put(key(index), value(index));
              Thread.sleep(Duration.ofMillis(20));
            });
    try (load) {
      cluster.kill(node);
      cluster.wipe(node);
      cluster.start(node);
      cluster.awaitHealthy();
    }
    System.err.printf(
        "caught up in %d s, during %d writes, with %d restores%n",
        secondsSince(start), next.get() - LARGE_KEYS, cluster.countLogLines("kv.restored"));
    try (KvClient client = cluster.client(node)) {
      for (int i = 0; i < next.get(); i++) {
        check(
            client.get(key(i)).equals(Optional.of(value(i))), key(i) + " differs on the new node");
      }
    }
  }

  private static long secondsSince(long start) {
    return Duration.ofNanos(System.nanoTime() - start).toSeconds();
  }
}
