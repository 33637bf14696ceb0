package io.quorate.registry;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** The etcd that is installed on this machine. */
final class InstalledEtcd implements AutoCloseable {
  private final Path directory;
  private final int port = Ports.reserve();
  private final int peerPort = Ports.reserve();
  private final List<String> flags;
  private final String scheme;
  private final ManagedChannel channel;
  private ChildProcess process;

  InstalledEtcd(Path directory) throws IOException {
    this(directory, "http", List.of());
  }

  /**
   * With TLS, {@link #channel} is of no use.
   *
   * @param flags besides those that say where it is
   */
  InstalledEtcd(Path directory, String scheme, List<String> flags) throws IOException {
    this.scheme = scheme;
    this.flags = flags;
    this.directory = directory;
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    process = serve();
  }

  private ChildProcess serve() throws IOException {
    return Installed.command(
            "etcd",
            "--data-dir=" + directory.resolve("data"),
            "--listen-client-urls=" + url(),
            "--advertise-client-urls=" + url(),
            "--listen-peer-urls=http://127.0.0.1:" + peerPort,
            flags)
        .withoutVariables("ETCD_")
        .redirectTo(directory.resolve("etcd.log"))
        .start();
  }

  /** Where clients reach it. */
  String url() {
    return scheme + "://127.0.0.1:" + port;
  }

  ManagedChannel channel() {
    return channel;
  }

  /** Runs etcdctl. */
  void control(String... words) throws Exception {
    Installed.command(
            "etcdctl",
            "--endpoints=127.0.0.1:" + port,
            "--dial-timeout=60s",
            "--command-timeout=60s")
        .with(List.of(words))
        .environment(Map.of("ETCDCTL_API", "3"))
        .runSuccessfully();
  }

  void kill() {
    process.close();
  }

  /** Sends it a signal, by name. */
  void signal(String name) {
    try {
      process.signal(name);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** While it is not running. */
  void deleteData() {
    try {
      WorkDirectory.delete(directory.resolve("data"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Starts it again with its data. */
  void restart() throws IOException {
    process = serve();
  }

  void awaitConnection() throws InterruptedException {
    ConnectivityState state = channel.getState(true);
    while (state != ConnectivityState.READY) {
      CountDownLatch changed = new CountDownLatch(1);
      channel.notifyWhenStateChanged(state, changed::countDown);
      channel.resetConnectBackoff();
      changed.await();
      state = channel.getState(true);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.close();
  }
}
