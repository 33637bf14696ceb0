package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.testkit.sim.SimTransactionLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Participants with default settings whose code ignores the verdict of a change. */
@Timeout(120)
final class DroppedVerdictTest {
  private static final TxId ID = new TxId("order/1");
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  private final FakeResource hotel = FakeResource.named("hotel", 80);
  private final List<Phase> applied = new CopyOnWriteArrayList<>();

  /** The phases whose next call meets a database error. */
  private final List<Phase> failing = new CopyOnWriteArrayList<>();

  private Bank bank;
  private volatile boolean declines;

  @BeforeEach
  void open() throws SQLException {
    bank = H2Banks.open("wallet");
  }

  private Verdict atBarrier(BranchRef ref) {
    return bank.barrier()
        .execute(
            bank.dataSource(),
            ref,
            connection -> {
              if (failing.remove(ref.phase())) {
                throw new SQLException("disk full");
              }
              if (declines) {
                throw new Refusal("declined");
              }
              applied.add(ref.phase());
              return new byte[0];
            });
  }

  private static Participant<String, String> wallet(BranchCall<String> code) {
    return Participant.named("wallet", Codec.string(), Codec.string())
        .calls(code)
        .on(FakeResource.QUICK);
  }

  private Participant<String, String> dropping() {
    return wallet((ref, order) -> {
      var unused = atBarrier(ref);
      return OK;
    });
  }

  /** Reserves at the wallet and then at the hotel. */
  private Outcome<?> run(Participant<String, String> wallet) throws Exception {
    var log = SimTransactionLog.on(InstantSource.system());
    try (var tcc = TccCoordinator.open(log, wallet, hotel.participant())) {
      return tcc.run(
          ID,
          LONG,
          Codec.of(Long.class),
          tx -> {
            tx.reserve(wallet.with("order"));
            return tx.reserve(hotel.with("room"));
          });
    }
  }

  @Test
  void a_dropped_refusal_cancels_the_transaction() throws Exception {
    declines = true;

    assertThat(run(dropping())).isEqualTo(new Outcome.Undone<>(ID, "wallet refused: declined"));
    assertThat(hotel.calls()).isEmpty();
  }

  @Test
  void an_unchecked_participant_tolerates_a_refusal() throws Exception {
    declines = true;

    assertThat(run(dropping().unchecked())).isEqualTo(new Outcome.Done<>(ID, 80L));
  }

  @ParameterizedTest
  @EnumSource(names = {"TRY", "CONFIRM"})
  void a_dropped_error_is_retried_before_the_transaction_is_done(Phase phase) throws Exception {
    failing.add(phase);

    assertThat(run(dropping())).isEqualTo(new Outcome.Done<>(ID, 80L));
    assertThat(applied).containsExactly(Phase.TRY, Phase.CONFIRM);
  }

  @Test
  void a_dropped_error_of_a_cancel_is_retried_before_the_transaction_is_undone() throws Exception {
    failing.add(Phase.CANCEL);
    hotel.refuses(new Refusal("full"));

    assertThat(run(dropping())).isEqualTo(new Outcome.Undone<>(ID, "hotel refused: full"));
    assertThat(applied).containsExactly(Phase.TRY, Phase.CANCEL);
  }

  @Test
  void a_confirm_that_always_drops_an_error_is_parked_after_its_attempts() throws Exception {
    failing.addAll(List.of(Phase.CONFIRM, Phase.CONFIRM, Phase.CONFIRM, Phase.CONFIRM));

    assertParked(run(dropping()), "disk full");
    assertThat(applied).containsExactly(Phase.TRY);
  }

  @Test
  void a_try_that_refuses_after_its_change_has_applied_is_parked() throws Exception {
    var wallet =
        wallet((ref, order) -> atBarrier(ref) instanceof Verdict.Ok ? new Verdict.No("late") : OK);

    assertParked(run(wallet), "success was not confirmed");
    assertThat(applied).containsExactly(Phase.TRY);
  }

  @Test
  void a_try_that_is_refused_after_another_change_is_cancelled_and_keeps_its_reason()
      throws Exception {
    Bank other = H2Banks.open("points");
    var wallet =
        wallet((ref, order) -> {
          Verdict first = atBarrier(ref);
          Verdict second =
              other
                  .barrier()
                  .execute(
                      other.dataSource(),
                      ref,
                      connection -> {
                        throw new Refusal("no points");
                      });
          return ref.phase() == Phase.TRY ? second : first;
        });

    assertThat(run(wallet)).isEqualTo(new Outcome.Undone<>(ID, "wallet refused: no points"));
    assertThat(applied).containsExactly(Phase.TRY, Phase.CANCEL);
  }

  @ParameterizedTest
  @EnumSource
  void a_dropped_failure_of_a_service_without_a_barrier_is_parked_and_not_repeated(Phase phase)
      throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod());
          exchange.sendResponseHeaders(500, -1);
          exchange.close();
        });
    server.start();
    URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/wallet");
    try (var service = HttpParticipant.builder(base).build()) {
      var wallet =
          wallet((ref, order) -> {
            if (ref.phase() == phase) {
              var unused = service.call(ref, new byte[0]);
            }
            return OK;
          });
      if (phase == Phase.CANCEL) {
        hotel.refuses(new Refusal("full"));
      }

      assertParked(run(wallet), "success was not confirmed");
      assertThat(requests).containsExactly("POST");
    } finally {
      server.stop(0);
    }
  }

  private static void assertParked(Outcome<?> outcome, String why) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Parked.class,
            parked -> {
              assertThat(parked.branch()).isEqualTo("wallet");
              assertThat(parked.why()).contains(why);
            });
  }
}
