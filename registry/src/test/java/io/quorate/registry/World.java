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
 * An etcd, the time, and the connections between both and registries. Each scenario runs in two
 * such worlds: a virtual one, in which nothing is left to chance, and one with the etcd that is
 * installed.
 */
abstract class World implements AutoCloseable {
  /** Which world. */
  enum Kind {
    VIRTUAL,
    INSTALLED;

    /**
     * Creates one.
     *
     * @param directory for its data
     */
    World open(Path directory) throws IOException {
      return this == VIRTUAL ? new VirtualWorld() : new InstalledWorld(directory);
    }
  }

  /** How far the wall clock is from where it should be. */
  volatile Duration clockError = Duration.ZERO;

  /** Settings whose times are bearable in this world. */
  abstract RegistryConfig config();

  /** A registry of a process of its own, with the faults of its connection. */
  abstract Registry registry(Faults faults, RegistryConfig config);

  final Registry registry(Faults faults) {
    return registry(faults, config());
  }

  abstract long nanos();

  /** Lets time pass. */
  abstract void pass(Duration by);

  /** Lets time pass until an assertion holds, for a minute at most. */
  abstract void await(Runnable assertion);

  /** Kills etcd; its leases do not age. */
  abstract void kill();

  /** Starts it again with its data. */
  abstract void restart();

  /** Suspends its process: nothing is answered, and connections stay. */
  abstract void suspend();

  /** Ends that. */
  abstract void resume();

  /** Replaces it by one without any data. */
  abstract void wipe();

  /** To etcd, without faults. */
  abstract Channel channel();

  final Duration ttl() {
    return config().ttl();
  }

  final Instant wallClock(Instant right) {
    return right.plus(clockError);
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

  /** All keys that begin so. */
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
    var unused = keys().compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  @Override
  public abstract void close();
}
