package io.quorate.docs;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.EtcdCluster;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the etcd chapter's program on a store that has been used before. */
@Timeout(300)
final class LiveServersTest {
  /** The program on the test's etcd, with a lease that lasts until the test expires it. */
  private static String source() {
    return Repository.read(Repository.ROOT.resolve("examples/etcd/src/main/java/LiveServers.java"))
        .replace("main(String[] args)", "main(int port, java.util.List<String> printed)")
        .replace(
            "var etcd = EtcdNode.start(Files.createTempDirectory(\"etcd\"))",
            "AutoCloseable etcd = null")
        .replace("etcd.port()", "port")
        .replace("setTTL(2)", "setTTL(3600)")
        .replace("System.out.println", "printed.add");
  }

  @Test
  void the_watcher_reports_only_the_changes_of_its_own_run(@TempDir Path out) throws Exception {
    assertThat(TestCompiler.errors(out, List.of(source()))).isEmpty();
    try (var cluster = EtcdCluster.start(1);
        var loader =
            new URLClassLoader(new URL[] {out.toUri().toURL()}, getClass().getClassLoader())) {
      int port = cluster.port(cluster.leader());
      put(port, "servers/earlier");

      var printed = new CopyOnWriteArrayList<String>();
      var main = loader.loadClass("LiveServers").getMethod("main", int.class, List.class);
      var run = new FutureTask<>(() -> main.invoke(null, port, printed));
      Thread.startVirtualThread(run);
      await("the program's key").until(() -> printed.contains("PUT servers/1") || run.isDone());
      cluster.expireLeases();
      run.get();

      assertThat(printed).containsExactly("PUT servers/1", "DELETE servers/1");
    }
  }

  private static void put(int port, String key) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      KVGrpc.newBlockingStub(channel)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    } finally {
      channel.shutdownNow();
    }
  }
}
