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

/** Runs the etcd that is installed on this machine as a child process. */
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
   * Starts etcd. {@link #channel} uses plaintext, so it does not work with {@code https}.
   *
   * @param flags the flags in addition to the data directory and the URLs
   */
  InstalledEtcd(Path directory, String scheme, List<String> flags) throws IOException {
    this.scheme = scheme;
    this.flags = flags;
    this.directory = directory;
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    process = serve();
  }

  private ChildProcess serve() throws IOException {
    return Installed.etcd(directory.resolve("data"), url(), peerPort)
        .with(flags)
        .redirectTo(directory.resolve("etcd.log"))
        .start();
  }

  /** Returns the client URL. */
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

  /** Sends a signal such as {@code STOP} to the process. */
  void signal(String name) {
    try {
      process.signal(name);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Deletes the data directory. etcd must be stopped. */
  void deleteData() {
    try {
      WorkDirectory.delete(directory.resolve("data"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Restarts etcd with its data. */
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
