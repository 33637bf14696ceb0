package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction whose ID another application has already used at the same participant. */
@Timeout(120)
final class SharedIdTest {
  private static final TxId ID = new TxId("order/42");
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Instant otherStart = Instant.now().minusSeconds(60);
  private Bank bank;
  private Participant<Move, String> wallet;
  private TccCoordinator tcc;

  @BeforeEach
  void reserveForTheOtherApplication() throws Exception {
    bank = H2Banks.open("wallet").with("alice", 1000);
    wallet = bank.participant();
    tcc = TccCoordinator.open(SimTransactionLog.on(InstantSource.system()), wallet);
    callAsTheOther(Phase.TRY);
  }

  @AfterEach
  void close() {
    tcc.close();
  }

  private void callAsTheOther(Phase phase) throws Exception {
    var ref = new BranchRef(ID, "wallet", phase, 1, new Epoch("other", 1), otherStart);
    byte[] move = Codec.of(Move.class).encode(Move.from("alice", 300));
    assertThat(wallet.handler().handle(ref, move)).isInstanceOf(Verdict.Ok.class);
  }

  private Outcome<?> run() throws Exception {
    return tcc.run(ID, LONG, wallet.with(Move.from("alice", 50)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void it_is_parked_and_neither_takes_nor_releases_the_reservation(boolean isConfirmed)
      throws Exception {
    if (isConfirmed) {
      callAsTheOther(Phase.CONFIRM);
    }

    assertThat(run()).asString().contains("Parked", "id used by two transactions");
    tcc.operator().resolve(ID, new Resolution("wallet", Action.RETRY, "ann", "again"));
    assertThat(run()).as("after its cancel").asString().contains("Parked", "id used by two");
    tcc.operator().resolve(ID, new Resolution("wallet", Action.TAKE_AS_UNDONE, "ann", "not ours"));

    assertThat(run()).isInstanceOf(Outcome.Undone.class);
    assertThat(bank.free()).isEqualTo(700);
    assertThat(bank.held()).isEqualTo(isConfirmed ? 0 : 300);
  }

  @Test
  void it_is_refused_if_the_other_was_cancelled() throws Exception {
    callAsTheOther(Phase.CANCEL);

    assertThat(run()).asString().contains("Undone", "refused: id used by two transactions");
    assertThat(bank.free()).isEqualTo(1000);
  }
}
