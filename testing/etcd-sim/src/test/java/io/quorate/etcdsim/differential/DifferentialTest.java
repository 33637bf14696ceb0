package io.quorate.etcdsim.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcdsim.process.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same random programs for the etcd of this machine and for ours. {@code -Dprograms=N} sets how
 * many, {@code -Dfrom=SEED} where they begin.
 */
@Tag("integration")
class DifferentialTest {
  /** Then both begin with an empty state again. */
  private static final int PROGRAMS_OF_ONE_SERVER = 200;

  /** From so many programs on, each field of a request occurs often enough to be demanded. */
  private static final int MANY = 5_000;

  private static final int FIELD_MIN = 100;

  private static final List<Message> REQUESTS =
      List.of(
          RangeRequest.getDefaultInstance(),
          PutRequest.getDefaultInstance(),
          DeleteRangeRequest.getDefaultInstance(),
          TxnRequest.getDefaultInstance(),
          RequestOp.getDefaultInstance(),
          Compare.getDefaultInstance(),
          CompactionRequest.getDefaultInstance(),
          WatchCreateRequest.getDefaultInstance());

  @Test
  void etcd_gives_the_same_answers(@TempDir Path directory) throws IOException {
    Optional<Program> etcd = Program.installed();
    assertThat(etcd).as("etcd is installed").isPresent();
    long from = Long.getLong("from", 1);
    long end = from + Integer.getInteger("programs", PROGRAMS_OF_ONE_SERVER);
    Coverage coverage = new Coverage();
    List<String> differences = new ArrayList<>();
    for (long seed = from; seed < end && differences.size() < 3; ) {
      try (Programs programs =
          new Programs(etcd.get(), directory.resolve("from" + seed), coverage, differences)) {
        long last = Math.min(end, seed + PROGRAMS_OF_ONE_SERVER);
        boolean goesOn = true;
        while (seed < last && goesOn) {
          goesOn = programs.run(seed);
          seed++;
        }
      }
    }
    System.out.println(coverage);
    assertThat(differences).as("from seed %d", from).isEmpty();
    if (end - from >= MANY) {
      assertThat(REQUESTS.stream().flatMap(each -> coverage.rarer(each, FIELD_MIN).stream()))
          .isEmpty();
    }
  }
}
