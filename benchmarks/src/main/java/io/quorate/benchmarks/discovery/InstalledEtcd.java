package io.quorate.benchmarks.discovery;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A single-node cluster of the locally installed etcd, with default settings. */
public final class InstalledEtcd implements DiscoveryServer {
  private final ChildProcess process;
  private final String address;

  private InstalledEtcd(ChildProcess process, String address) {
    this.process = process;
    this.address = address;
  }

  /**
   * Returns the installed version, such as {@code etcd 3.4.23}.
   *
   * @throws IOException if it is not installed
   */
  public static String version() throws IOException {
    String output = Installed.command("etcd", "--version").runSuccessfully();
    return output.lines().findFirst().orElse("etcd").replace(" Version:", "");
  }

  static DiscoveryServer start(ProcessGroup processes, Path directory, Path log) throws Exception {
    String clients = "http://127.0.0.1:" + Ports.reserve();
    Command command = Installed.etcd(directory, clients, Ports.reserve()).redirectTo(log);
    InstalledEtcd etcd = new InstalledEtcd(processes.start(command), clients);
    etcd.process.awaitReady(() -> etcd.get("/health").contains("true"));
    return etcd;
  }

  private String get(String path) throws IOException {
    try (InputStream response = URI.create(address + path).toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public ProcessHandle process() {
    return process.handle();
  }

  @Override
  public Traffic traffic() throws IOException {
    return traffic(get("/metrics"));
  }

  /** Parses etcd's Prometheus metrics. */
  static Traffic traffic(String metrics) {
    return new Traffic(
        sum(metrics, "grpc_server_msg_received_total"),
        sum(metrics, "grpc_server_started_total") - sum(metrics, "grpc_server_handled_total"));
  }

  /** Sums a counter over all gRPC methods. */
  private static double sum(String metrics, String counter) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(counter + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Override
  public void close() {
    process.close();
  }
}
