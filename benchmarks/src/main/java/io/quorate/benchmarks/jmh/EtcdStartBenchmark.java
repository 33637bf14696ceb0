package io.quorate.benchmarks.jmh;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.EtcdCluster;
import io.quorate.etcd.EtcdNode;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The time from starting durable etcd nodes on an empty directory until the first put succeeds. */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(1)
@Warmup(iterations = 0)
@Measurement(iterations = 20)
public class EtcdStartBenchmark {
  private static final int NODES = 3;
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

  private final Deque<Runnable> cleanups = new ArrayDeque<>();
  private Path directory = Path.of("");

  /** Creates the data directory. */
  @Setup(Level.Invocation)
  public void setUp() throws IOException {
    directory = Files.createTempDirectory(Files.createDirectories(JmhRuns.work()), "etcd-start-");
  }

  /** Stops the nodes and deletes their data. */
  @TearDown(Level.Invocation)
  public void tearDown() throws IOException {
    while (!cleanups.isEmpty()) {
      cleanups.pop().run();
    }
    WorkDirectory.delete(directory);
  }

  private PutResponse put(int port) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    cleanups.push(channel::shutdownNow);
    return KVGrpc.newBlockingStub(channel).put(PUT);
  }

  /** Starts a single node. */
  @Benchmark
  public PutResponse one() throws IOException {
    EtcdNode node = EtcdNode.start(directory);
    cleanups.push(node::close);
    return put(node.port());
  }

  /** Starts a cluster of three nodes. */
  @Benchmark
  public PutResponse three() throws IOException {
    EtcdCluster cluster = EtcdCluster.start(NODES, directory);
    cleanups.push(cluster::close);
    return put(cluster.port(1));
  }
}
