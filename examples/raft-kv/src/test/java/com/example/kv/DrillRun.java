package com.example.kv;

import static com.example.kv.Processes.check;

import com.google.protobuf.ByteString;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Performs the disaster recovery drill of the Raft runbook. */
public final class DrillRun {
  private static final int CLIENTS = 4;

  private final Cluster cluster;
  private final Path archive = Files.createTempDirectory(Processes.RUN, "archive");
  private final AtomicLong keys = new AtomicLong();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  private DrillRun(Cluster cluster) throws IOException {
    this.cluster = cluster;
  }

  public static void main(String[] args) throws Exception {
    try (var cluster = new Cluster(Map.of())) {
      var drill = new DrillRun(cluster);
      drill.restore(drill.backUp());
      drill.meetOldNodes("before-restore");
      drill.grow();
      drill.recover();
      drill.meetOldNodes("before-recovery");
      drill.grow();
    }
  }

  private void write(KvClient client) {
    String key = "order-" + keys.incrementAndGet();
    client.put(key, ByteString.copyFromUtf8(key));
    acknowledged.add(key);
  }

  private void awaitWrites() throws Exception {
    int target = acknowledged.size() + 200;
    Processes.await("more writes", () -> acknowledged.size() >= target);
  }

  private Path backUp() throws Exception {
    cluster.operator().transfer(1);
    Path backup = archive.resolve("backup.snapshot");
    Set<String> before;
    var load = new Load(cluster, CLIENTS, (client, number) -> write(client));
    try (load) {
      awaitWrites();
      before = Set.copyOf(acknowledged);
      Files.copy(Path.of(cluster.operator().snapshot()), backup);
      awaitWrites();
    }
    acknowledged.retainAll(before);
    System.out.println("backed up the leader under load");
    return backup;
  }

  private void restore(Path backup) throws Exception {
    lose("before-restore", 0, 1, 2);
    System.out.println("lost every disk");
    byte[] bytes = Files.readAllBytes(backup);
    Path truncated =
        Files.write(archive.resolve("truncated"), Arrays.copyOf(bytes, bytes.length / 2));
    check(
        tool("RestoreTool", truncated, raft(), "--node", 1) == 1,
        "a truncated backup was restored");
    System.out.println("a truncated backup is refused");
    check(tool("RestoreTool", backup, raft(), "--node", 1) == 0, "raft restore has failed");
    System.out.println("restored kv-0 as the only voter");
  }

  private void recover() throws Exception {
    lose("before-recovery", 1, 2);
    cluster.stop(0);
    check(tool("RecoverTool", raft(), "--force-members", 1) == 0, "raft recover has failed");
    System.out.println("lost a majority, and recovered kv-0");
  }

  private Path raft() {
    return cluster.directory(0).resolve("raft");
  }

  /** Runs the class behind a {@code quorate raft} command, which the service's own jar provides. */
  private static int tool(String name, Object... arguments) throws Exception {
    var command =
        new ArrayList<>(
            List.of(Processes.JAVA, "-cp", "target/raft-kv.jar", "io.quorate.raft." + name));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    command.addAll(List.of("--group", "0"));
    return Processes.start("tool", Map.of(), command).waitFor();
  }

  private void lose(String label, int... nodes) throws Exception {
    for (int node : nodes) {
      cluster.kill(node);
      Files.move(cluster.directory(node), archive.resolve(label + node));
    }
  }

  /** Writes on the new group, while the old majority returns and continues its own history. */
  private void meetOldNodes(String label) throws Exception {
    long refusals = cluster.countLogLines("raft.peer.foreign");
    cluster.start(0);
    try (KvClient client = cluster.client(0)) {
      write(client);
      for (int node = 1; node < Cluster.SIZE; node++) {
        Files.move(archive.resolve(label + node), cluster.directory(node));
        cluster.start(node);
      }
      try (KvClient old = cluster.client(1)) {
        old.put(label, ByteString.copyFromUtf8("old history"));
        Processes.await("a refusal", () -> cluster.countLogLines("raft.peer.foreign") > refusals);
        write(client);
        check(old.get("order-1").isPresent(), "an old node has lost its data");
        check(client.get(label).isEmpty(), "the histories are mixed");
      }
    }
    System.out.println("the old nodes returned, were refused, and kept their data");
  }

  private void grow() throws Exception {
    for (int node = 1; node < Cluster.SIZE; node++) {
      cluster.kill(node);
      cluster.wipe(node);
    }
    for (int node = 1; node < Cluster.SIZE; node++) {
      cluster.start(node);
      cluster.operator().add(node + 1L, PeerAddress.parse(cluster.address(node)));
    }
    cluster.awaitHealthy();
    for (int node = 0; node < Cluster.SIZE; node++) {
      try (KvClient client = cluster.client(node)) {
        for (String key : acknowledged) {
          check(
              client.get(key).equals(Optional.of(ByteString.copyFromUtf8(key))),
              "kv-" + node + " lacks " + key);
        }
      }
    }
    System.err.println("writes checked: " + acknowledged.size());
    System.out.println(
        "three voters have every write from before the backup and after the restore");
  }
}
