package io.quorate.tcc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.SqlWork;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.Inquiry;
import io.quorate.testkit.sim.SimTransactionLog;
import io.quorate.testsupport.Thrown;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever application code throws affects one call of one transaction. */
@Timeout(300)
final class CallbackFailureTest {
  private static final TxId TX = new TxId("a");
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Inquiry.Finding UNDONE = new Inquiry.Finding(Inquiry.Fate.UNDONE, 1);

  private final SimTransactionLog log = SimTransactionLog.on(InstantSource.system());
  private final FakeResource hotel = FakeResource.named("hotel", 80);
  private final FakeResource car = FakeResource.named("car", 30);
  private final Bank bank = H2Banks.open("bank").with("alice", 100);

  CallbackFailureTest() throws SQLException {}

  private static BranchRef ref(String tx) {
    return new BranchRef(new TxId(tx), "bank", Phase.TRY, 1, new Epoch("one", 1), Instant.EPOCH);
  }

  private void hold(String tx) throws Exception {
    byte[] move = Codec.of(Move.class).encode(Move.from("alice", 10));
    assertThat(bank.participant().handler().handle(ref(tx), move)).isInstanceOf(Verdict.Ok.class);
  }

  private static SqlWork<byte[]> failingHalfway(Thrown kind) {
    return connection -> {
      try (var statement = connection.createStatement()) {
        statement.execute("update account set free = 0");
      }
      throw kind.raise();
    };
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void only_the_failed_call_is_retried(Thrown kind) throws Exception {
    car.beforeEachCall(call -> {
      if (call.branch().attempt() == 1) {
        throw kind.raise();
      }
      return null;
    });
    try (var tcc = TccCoordinator.open(log, hotel.participant(), car.participant())) {
      assertThat(tcc.run(TX, LONG, hotel.with("room"), car.with("van")))
          .isInstanceOf(Outcome.Done.class);
    }

    assertThat(hotel.calls()).containsExactly(Phase.TRY, Phase.CONFIRM);
    assertThat(car.calls()).containsExactly(Phase.TRY, Phase.TRY, Phase.CONFIRM, Phase.CONFIRM);
  }

  @ParameterizedTest
  @EnumSource(value = Thrown.class, names = "ERROR", mode = EnumSource.Mode.EXCLUDE)
  void failed_work_cancels_the_transaction(Thrown kind) throws Exception {
    TccWork<Long> work =
        scope -> {
          scope.reserve(hotel.with("room"));
          throw kind.raise();
        };
    try (var tcc = TccCoordinator.open(log, hotel.participant())) {
      assertThat(tcc.run(TX, LONG, Codec.of(Long.class), work)).isInstanceOf(Outcome.Undone.class);
    }

    assertThat(hotel.held()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void a_failed_scope_is_cancelled_while_the_rest_is_confirmed(Thrown kind) throws Exception {
    TccWork<Long> extra =
        scope -> {
          scope.reserve(car.with("van"));
          throw kind.raise();
        };
    TccWork<Long> work =
        scope -> {
          assertThatThrownBy(() -> scope.scope("extra", extra)).hasMessage("injected");
          return scope.reserve(hotel.with("room"));
        };
    try (var tcc = TccCoordinator.open(log, hotel.participant(), car.participant())) {
      assertThat(tcc.run(TX, LONG, Codec.of(Long.class), work)).isInstanceOf(Outcome.Done.class);
    }

    assertThat(car.calls()).containsExactly(Phase.TRY, Phase.CANCEL);
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void the_barrier_rolls_back_failed_work(Thrown kind) throws Exception {
    SqlWork<byte[]> work = failingHalfway(kind);
    assertThatThrownBy(() -> bank.barrier().execute(bank.dataSource(), ref("a"), work))
        .hasMessage("injected");
    try (Connection own = bank.dataSource().getConnection()) {
      own.setAutoCommit(false);
      assertThatThrownBy(() -> bank.barrier().run(own, ref("b"), same -> same, same -> same, work))
          .hasMessage("injected");
      own.commit();
    }

    assertThat(bank.free()).isEqualTo(100);
    assertThat(bank.undecided()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_barrier_commits_nothing_even_if_its_rollback_throws(boolean isRejected)
      throws Exception {
    Connection real = bank.dataSource().getConnection();
    Connection broken =
        proxy(
            Connection.class,
            (self, method, arguments) -> {
              if (method.getName().equals("rollback")) {
                throw isRejected
                    ? new SQLException("blocked", "HY000", 4094)
                    : Thrown.ERROR.raise();
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException thrown) {
                throw requireNonNull(thrown.getCause());
              }
            });
    DataSource source = proxy(DataSource.class, (self, method, arguments) -> broken);

    assertThatThrownBy(
            () -> bank.barrier().execute(source, ref("a"), failingHalfway(Thrown.UNCHECKED)))
        .hasMessage("injected");

    assertThat(bank.free()).isEqualTo(100);
    assertThat(real.isClosed()).isTrue();
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            CallbackFailureTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void a_failed_inquiry_does_not_stop_the_sweep(Thrown kind) throws Exception {
    hold("a");
    hold("b");
    Inquiry inquiry =
        tx -> {
          if (tx.equals(TX)) {
            throw kind.raise();
          }
          return UNDONE;
        };

    try (var sweeper = HeldSweeper.start(inquiry, LONG, bank.participant())) {
      assertThat(sweeper.sweep()).isOne();
    }

    assertThat(bank.held()).isEqualTo(10);
  }

  @Test
  void an_undecodable_reservation_waits_for_a_sweeper_that_can_read_it() throws Exception {
    var otherRelease =
        Participant.named("bank", String.class, Long.class)
            .jdbc(bank.dataSource(), bank.barrier(), hotel);
    assertThat(otherRelease.handler().handle(ref("a"), Codec.string().encode("room")))
        .isInstanceOf(Verdict.Ok.class);
    hold("b");

    try (var sweeper = HeldSweeper.start(tx -> UNDONE, LONG, bank.participant())) {
      assertThat(sweeper.sweep()).isOne();
    }
    assertThat(bank.undecided()).isOne();
    try (var sweeper = HeldSweeper.start(tx -> UNDONE, LONG, otherRelease)) {
      assertThat(sweeper.sweep()).isOne();
    }

    assertThat(hotel.held()).isEmpty();
  }
}
