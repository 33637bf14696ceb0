package io.quorate.compatibility.stored.etcd;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.etcd.EtcdNode;
import io.quorate.etcd.process.EtcdProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import java.nio.file.Path;
import java.util.List;

/** The data of the etcd server, which was killed while it had an alarm. */
public final class EtcdDirectory {
  /** The member's ID derives from this URL. A single member never connects to it. */
  private static final String PEER = "http://127.0.0.1:1";

  static final List<String> MEMBER =
      List.of(
          "--name=a",
          "--initial-cluster=a=" + PEER,
          "--initial-advertise-peer-urls=" + PEER,
          "--initial-cluster-token=released");

  private EtcdDirectory() {}

  /** Starts {@code quorate etcd} on a directory, and stops it when the fixture is closed. */
  static void start(Fixture fixture, Path directory, int port, int peerPort, List<String> flags)
      throws Exception {
    Command command =
        etcd()
            .with(flags)
            .with(
                "--data-dir=" + directory,
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=http://127.0.0.1:" + peerPort);
    fixture.closing(command.start()).awaitReady("etcd: ready");
  }

  private static Command etcd() {
    return Command.java(EtcdProcess.class, Command.SHORT_LIVED).withoutVariables("ETCD");
  }

  /** Reads the directory of a standalone server. */
  public static void readStandalone(Fixture fixture) throws Exception {
    serve(fixture.directory, fixture);
  }

  private static void serve(Path directory, Fixture fixture) throws Exception {
    int port = Ports.reserve();
    start(fixture, directory, port, Ports.reserve(), MEMBER);
    try (Etcd etcd = Etcd.at(port)) {
      Keys.read(etcd, fixture);
      etcd.reportMembers(fixture);
    }
  }

  /** Reads the directory of an {@link EtcdNode}, whose whole state is in its log. */
  public static void readEmbedded(Fixture fixture) throws Exception {
    try (EtcdNode node = EtcdNode.start(fixture.directory);
        Etcd etcd = Etcd.at(node.port())) {
      Keys.read(etcd, fixture);
    }
  }

  /** Reads a backup, from which {@code quorate etcd restore} creates a new node. */
  public static void readBackup(Fixture fixture) throws Exception {
    Path restored = fixture.directory.resolve("restored");
    String unused =
        etcd()
            .with("restore", fixture.directory.resolve("backup.db"), "--data-dir=" + restored)
            .with(MEMBER)
            .runSuccessfully();
    serve(restored, fixture);
  }
}
