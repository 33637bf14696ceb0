package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The laws of logs in {@code docs/foundations.md}, checked on the state machine of the etcd server.
 * {@link CompensationLawsTest} has the laws of duplicates and compensations.
 */
class LawsTest {
  private static final int SEEDS = 200;

  @Test
  void replaying_a_log_in_pieces_equals_replaying_it_whole() {
    Seeds.check(
        SEEDS,
        random -> {
          List<byte[]> log = log(random);
          Replica whole = new Replica();
          List<String> expected = whole.replay(log);

          Replica inPieces = new Replica();
          List<String> results = new ArrayList<>();
          for (int from = 0; from < log.size(); ) {
            int to = Math.min(log.size(), from + random.below(6));
            results.addAll(inPieces.replay(log.subList(from, to)));
            inPieces.idle(Duration.ofSeconds(random.below(20)));
            from = to;
          }

          assertThat(results).isEqualTo(expected);
          assertThat(inPieces.snapshot()).isEqualTo(whole.snapshot());
        });
  }

  @Test
  void a_snapshot_and_the_rest_of_the_log_equal_the_whole_log() {
    Seeds.check(
        SEEDS,
        random -> {
          List<byte[]> prefix = log(random);
          List<byte[]> rest = log(random);
          Replica leader = new Replica();
          leader.replay(prefix);
          List<String> expected;
          var snapshot = new ByteArrayOutputStream();
          // As in Raft, the leader applies further commands before the snapshot is written out.
          try (var view = leader.machine.snapshot()) {
            expected = leader.replay(rest);
            leader.idle(Duration.ofSeconds(1));
            view.writeTo(snapshot);
          }

          // The follower lags behind: restoring must replace its state, not add to it.
          Replica follower = new Replica();
          follower.replay(prefix.subList(0, random.below(prefix.size())));
          follower.restore(snapshot.toByteArray(), prefix.size());

          assertThat(follower.replay(rest)).isEqualTo(expected);
          assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
        });
  }

  /**
   * Returns random commands on so few keys and leases that they often conflict, and some are
   * refused.
   */
  private static List<byte[]> log(SeededRandom random) {
    return Stream.generate(() -> command(random)).limit(random.between(1, 60)).toList();
  }

  private static byte[] command(SeededRandom random) {
    ByteString key = ByteString.copyFromUtf8("key-" + random.below(5));
    ByteString value = ByteString.copyFrom(random.bytes(4));
    long lease = random.between(1, 3);
    var put = PutRequest.newBuilder().setKey(key).setValue(value).setPrevKv(true);
    return switch (random.below(9)) {
      case 0 -> Command.of(DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build());
      case 1 -> Command.of(LeaseGrantRequest.newBuilder().setID(lease).setTTL(10).build());
      case 2 -> Command.of(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      case 3 -> Command.of(LeaseRevokeRequest.newBuilder().setID(lease).build());
      case 4 -> Command.of(CompactionRequest.newBuilder().setRevision(random.below(30)).build());
      case 5, 6 -> Command.of(put.setLease(lease).build());
      default -> Command.of(put.build());
    };
  }

  /** A state machine with a clock of its own, and the index of the last command it applied. */
  private static final class Replica {
    private long nanos;
    private long index;
    final EtcdMachine machine = new EtcdMachine(() -> nanos, Duration.ofSeconds(1).toNanos());

    /** Applies the commands and returns their results. */
    List<String> replay(List<byte[]> log) {
      List<String> results = new ArrayList<>();
      for (byte[] command : log) {
        index++;
        results.add(HexFormat.of().formatHex(machine.apply(index, 1, ByteBuffer.wrap(command))));
      }
      return results;
    }

    /** Lets time pass and runs the housekeeping, neither of which may change the state. */
    void idle(Duration time) {
      nanos += time.toNanos();
      machine.tick();
    }

    byte[] snapshot() throws IOException {
      var bytes = new ByteArrayOutputStream();
      try (var view = machine.snapshot()) {
        view.writeTo(bytes);
      }
      return bytes.toByteArray();
    }

    void restore(byte[] snapshot, long snapshotIndex) throws IOException {
      machine.restore(new ByteArrayInputStream(snapshot));
      index = snapshotIndex;
    }
  }
}
