package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The environment of a scenario: an etcd, a clock, and registries with fault injection. Each
 * scenario runs both in a deterministic simulation and against the installed etcd in real time.
 */
abstract class World implements AutoCloseable {
  enum Kind {
    VIRTUAL,
    INSTALLED;

    /**
     * Creates an environment of this kind.
     *
     * @param directory the directory for etcd's data
     */
    World open(Path directory) throws IOException {
      return this == VIRTUAL ? new VirtualWorld() : new InstalledWorld(directory);
    }
  }

  /** The skew that is added to the wall clock. */
  volatile Duration clockSkew = Duration.ZERO;

  /** Returns a configuration whose timeouts suit this environment. */
  abstract RegistryConfig config();

  /** Creates a registry that represents a separate process, connected through {@code faults}. */
  abstract Registry registry(Faults faults, RegistryConfig config);

  final Registry registry(Faults faults) {
    return registry(faults, config());
  }

  abstract long nanos();

  /** Advances virtual time, or waits in real time. */
  abstract void advance(Duration by);

  /** Advances time until an assertion passes, for at most a minute. */
  abstract void await(Runnable assertion);

  /** Kills etcd. Its leases do not expire while it is down. */
  abstract void kill();

  /** Restarts etcd with its data. */
  abstract void restart();

  /** Suspends etcd, so that connections stay open but get no responses. */
  abstract void suspend();

  /** Resumes etcd after {@link #suspend}. */
  abstract void resume();

  /** Replaces etcd with an empty one. */
  abstract void wipe();

  /** Returns a channel to etcd without fault injection. */
  abstract Channel channel();

  final Duration ttl() {
    return config().ttl();
  }

  final Instant wallClock(Instant actual) {
    return actual.plus(clockSkew);
  }

  final KVGrpc.KVBlockingStub keys() {
    return KVGrpc.newBlockingStub(channel());
  }

  final void put(String key, String value) {
    keys()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
  }

  final void delete(String key) {
    keys()
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /** Returns all keys with a prefix. */
  final List<KeyValue> all(String prefix) {
    return keys()
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                .build())
        .getKvsList();
  }

  final void compact() {
    long revision =
        keys()
            .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
            .getHeader()
            .getRevision();
    keys().compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  @Override
  public abstract void close();
}
