package io.quorate.etcdsim.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A key with a lease that jetcd renews: it must outlive every change of the leader. */
final class LeaseKeepAlive implements StreamObserver<LeaseKeepAliveResponse>, AutoCloseable {
  static final String KEY = "lease/1";
  private static final int TTL_SECONDS = 20;
  private static final int RETRY_MILLIS = 200;

  private final Client client;
  private final long lease;
  private volatile @Nullable CloseableClient stream;
  private volatile boolean isClosed;

  LeaseKeepAlive(List<String> endpoints) throws Exception {
    client = Client.builder().endpoints(endpoints.toArray(String[]::new)).build();
    lease = client.getLeaseClient().grant(TTL_SECONDS).get(TTL_SECONDS, SECONDS).getID();
    client
        .getKVClient()
        .put(
            ByteSequence.from(KEY, UTF_8),
            ByteSequence.from("alive", UTF_8),
            PutOption.builder().withLeaseId(lease).build())
        .get(TTL_SECONDS, SECONDS);
  }

  /** Renews the lease until it is closed. */
  void begin() {
    stream = client.getLeaseClient().keepAlive(lease, this);
  }

  @Override
  public void onNext(LeaseKeepAliveResponse renewed) {}

  @Override
  public void onError(Throwable failed) {
    retry();
  }

  /** jetcd ends a renewal without an error when its connection breaks. */
  @Override
  public void onCompleted() {
    retry();
  }

  /**
   * Restarts the keep-alive on another thread, because jetcd calls this while iterating over its
   * observers.
   */
  private void retry() {
    CompletableFuture.delayedExecutor(RETRY_MILLIS, MILLISECONDS)
        .execute(() -> {
          if (!isClosed) {
            begin();
          }
        });
  }

  @Override
  public void close() {
    isClosed = true;
    CloseableClient last = stream;
    if (last != null) {
      last.close();
    }
    client.close();
  }
}
