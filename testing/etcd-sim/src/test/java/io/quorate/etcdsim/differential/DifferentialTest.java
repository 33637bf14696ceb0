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
 * Runs the same random request sequences ("programs") against the installed etcd and ours. {@code
 * -Dprograms=N} sets their number, and {@code -Dfrom=SEED} the first seed.
 */
@Tag("integration")
class DifferentialTest {
  /** The number of programs after which both servers are replaced by empty ones. */
  private static final int PROGRAMS_PER_SERVER = 200;

  /**
   * The number of programs from which the test also asserts that every request field is covered.
   */
  private static final int PROGRAMS_FOR_COVERAGE = 5_000;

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
  void random_requests_get_the_same_responses_as_from_etcd(@TempDir Path directory)
      throws IOException {
    Optional<Program> etcd = Program.installed();
    assertThat(etcd).as("etcd is installed").isPresent();
    long from = Long.getLong("from", 1);
    long end = from + Integer.getInteger("programs", PROGRAMS_PER_SERVER);
    Coverage coverage = new Coverage();
    List<String> differences = new ArrayList<>();
    for (long seed = from; seed < end && differences.size() < 3; ) {
      try (Programs programs =
          new Programs(etcd.get(), directory.resolve("from" + seed), coverage, differences)) {
        long last = Math.min(end, seed + PROGRAMS_PER_SERVER);
        boolean canContinue = true;
        while (seed < last && canContinue) {
          canContinue = programs.run(seed);
          seed++;
        }
      }
    }
    System.out.println(coverage);
    assertThat(differences).as("from seed %d", from).isEmpty();
    if (end - from >= PROGRAMS_FOR_COVERAGE) {
      assertThat(REQUESTS.stream().flatMap(each -> coverage.rareFields(each, FIELD_MIN).stream()))
          .isEmpty();
    }
  }
}
