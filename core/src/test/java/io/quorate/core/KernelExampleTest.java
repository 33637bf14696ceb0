package io.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WriteAheadLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples in {@link KernelExample}, and checks the results that the documentation states.
 */
final class KernelExampleTest {
  private static final BranchRef REF =
      new BranchRef(
          new TxId("order/7"),
          "hold-stock",
          Phase.TRY,
          1,
          new Epoch("shop-1", 4),
          Instant.parse("2026-03-01T12:00:00Z"));

  @Test
  void a_timeout_that_is_logged_first_wins_over_a_commit(@TempDir Path directory) throws Exception {
    assertThat(KernelExample.decideOnce(directory)).isEqualTo("undo: out of time");
  }

  /** Opens a write-ahead log, appends one record, and returns the records that it held before. */
  private static List<WalRecord> appendOrder(Path directory, long orderId, byte[] payload) {
    List<WalRecord> found = new ArrayList<>();
    try (WriteAheadLog log = WriteAheadLog.open(directory, WalConfig.defaults())) {
      log.replay(log.firstPosition(), found::add);
      long position = log.append(1, 0, orderId, 0, payload, true);
      log.awaitDurable(position);
      log.truncateBefore(log.firstPosition());
    }
    return found;
  }

  @Test
  void an_appended_record_is_replayed_after_reopening(@TempDir Path directory) {
    byte[] payload = "2 lamps".getBytes(UTF_8);
    assertThat(appendOrder(directory, 7, payload)).isEmpty();
    List<WalRecord> found = appendOrder(directory, 8, payload);
    // word0 is a caller-defined header field, in which appendOrder stores the order ID.
    assertThat(found).extracting(WalRecord::word0).containsExactly(7L);
    assertThat(found.getFirst().payload()).isEqualTo(payload);
  }

  @Test
  @Tag("repeat")
  void a_participant_is_called_over_http() throws Exception {
    BranchHandler echoKey = (ref, body) -> new Verdict.Ok(ref.key().getBytes(UTF_8));
    HttpServer server = KernelExample.serve(echoKey);
    try {
      Verdict verdict = hold(server, "lamp");
      assertThat(verdict).isInstanceOf(Verdict.Ok.class);
      assertThat(((Verdict.Ok) verdict).result()).asString(UTF_8).isEqualTo(REF.key());
    } finally {
      server.stop(0);
    }
  }

  @Test
  @Tag("repeat")
  void a_blocked_call_does_not_hold_up_the_others() throws Exception {
    var blocked = new CountDownLatch(1);
    var unlocked = new CompletableFuture<Void>();
    HttpServer server =
        KernelExample.serve((ref, body) -> {
          if (new String(body, UTF_8).equals("sofa")) {
            blocked.countDown();
            unlocked.join();
          }
          return new Verdict.Ok(body);
        });
    try {
      var sofa =
          CompletableFuture.supplyAsync(() -> hold(server, "sofa"), Thread::startVirtualThread);
      assertThat(blocked.await(1, TimeUnit.MINUTES)).isTrue();
      for (String item : List.of("lamp", "chair", "desk")) {
        assertThat(hold(server, item)).isInstanceOf(Verdict.Ok.class);
      }
      assertThat(sofa).isNotDone();
      unlocked.complete(null);
      assertThat(sofa.get()).isInstanceOf(Verdict.Ok.class);
    } finally {
      unlocked.complete(null);
      server.stop(0);
    }
  }

  private static Verdict hold(HttpServer server, String item) {
    int port = server.getAddress().getPort();
    return KernelExample.call(port, REF, item.getBytes(UTF_8), Duration.ofMinutes(1));
  }

  @Test
  void a_record_is_stored_as_the_json_shown() {
    assertThat(KernelExample.anOrderAsJson())
        .isEqualTo("{\"id\":\"7\",\"lines\":[{\"sku\":\"lamp\",\"pieces\":2}]}");
  }

  @Test
  void telemetry_is_registered_as_an_observer() {
    assertThat(KernelExample.traced(OpenTelemetry.noop()).observers()).hasSize(1);
  }
}
