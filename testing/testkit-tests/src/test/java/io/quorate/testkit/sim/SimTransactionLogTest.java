package io.quorate.testkit.sim;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TxHead;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the fault injection of the simulated log. */
final class SimTransactionLogTest {
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final SimWorld world = new SimWorld(1);
  private final SimTransactionLog log = SimTransactionLog.on(world.clock());
  private final TxId tx = tx("order");

  @Test
  void a_crash_keeps_the_requested_number_of_volatile_appends() throws Exception {
    for (int kept = 0; kept <= 3; kept++) {
      SimTransactionLog writer = SimTransactionLog.on(world.clock());
      Epoch epoch = writer.acquire("node-1", LEASE);
      writer.append(epoch, List.of(begin(tx)));
      writer.append(epoch, List.of(lazy(step(tx, 1))));
      writer.append(epoch, List.of(lazy(step(tx, 2)), lazy(step(tx, 3))));
      writer.append(epoch, List.of(lazy(end(tx, 4))));
      assertThat(writer.volatileAppends()).isEqualTo(3);
      writer.crash(kept);
      assertThat(writer.openAnother().read(tx)).hasSize(List.of(1, 2, 4, 5).get(kept));
    }
  }

  @Test
  void a_forced_append_flushes_the_appends_of_all_transactions() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(lazy(begin(tx("other")))));
    assertThat(log.volatileAppends()).isOne();
    log.append(epoch, List.of(begin(tx)));
    assertThat(log.volatileAppends()).isZero();
    log.crash(0);
    assertThat(log.openAnother().read(tx("other"))).hasSize(1);
  }

  @Test
  void a_crash_reverts_the_lock_changes_of_lost_records() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(locking(begin(tx), "a")));
    log.append(epoch, List.of(lazy(locking(begin(tx("other")), "b"))));
    log.append(epoch, List.of(lazy(end(tx, 1))));
    assertThat(log.locks()).containsOnlyKeys("b");
    log.crash(0);
    assertThat(log.openAnother().locks()).containsOnlyKeys("a").containsValue(tx);
  }

  @ParameterizedTest
  @CsvSource({"one, two", "two, one"})
  void a_crash_keeps_a_lock_that_a_finished_transaction_held_earlier(String earlier, String current)
      throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(locking(begin(tx(earlier)), "a"), end(tx(earlier), 1)));
    log.append(epoch, List.of(locking(begin(tx(current)), "a")));
    log.append(epoch, List.of(lazy(begin(tx))));
    log.crash(0);
    assertThat(log.openAnother().locks()).containsOnlyKeys("a").containsValue(tx(current));
  }

  @Test
  void a_takeover_discards_the_volatile_appends_of_a_paused_process() throws Exception {
    Epoch old = log.acquire("node-1", LEASE);
    log.append(old, List.of(begin(tx)));
    log.append(old, List.of(lazy(step(tx, 1))));
    log.append(old, List.of(lazy(step(tx, 2))));
    log.persist(1);
    world.advance(LEASE);
    SimTransactionLog successor = log.openAnother();
    Epoch newer = successor.acquire("node-2", LEASE);
    assertThat(successor.read(tx)).hasSize(2);
    successor.append(newer, List.of(step(tx, 2)));
    assertThatThrownBy(() -> log.append(old, List.of(step(tx, 3))))
        .isInstanceOf(FencedException.class);
    assertThat(log.read(tx)).isEqualTo(successor.read(tx)).hasSize(3);
  }

  @Test
  void inspecting_makes_nothing_durable_and_reading_does() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(lazy(begin(tx))));
    assertThat(log.inspect()).extracting(TxHead::tx).containsExactly(tx);
    assertThat(log.volatileAppends()).isOne();
    assertThat(log.openAnother().read(tx))
        .as("another process sees only what is durable")
        .isEmpty();
    assertThat(log.read(tx)).hasSize(1);
    assertThat(log.volatileAppends()).isZero();
    assertThat(log.openAnother().read(tx)).hasSize(1);
  }

  @Test
  void an_injected_fault_affects_exactly_one_append() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    List<LogRecord> first = List.of(begin(tx));
    log.failNext(AppendFault.UNAVAILABLE);
    assertThatThrownBy(() -> log.append(epoch, first)).isInstanceOf(LogUnavailableException.class);
    assertThat(log.read(tx)).isEmpty();
    log.failNext(AppendFault.INDETERMINATE_LOST);
    assertThatThrownBy(() -> log.append(epoch, first)).isInstanceOf(IndeterminateException.class);
    assertThat(log.read(tx)).isEmpty();
    log.failNext(AppendFault.INDETERMINATE_WRITTEN);
    assertThatThrownBy(() -> log.append(epoch, first)).isInstanceOf(IndeterminateException.class);
    assertThat(log.read(tx)).isEqualTo(first);
    log.append(epoch, List.of(step(tx, 1)));
  }

  @Test
  void an_indeterminate_written_append_is_durable_even_if_it_is_lazy() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.failNext(AppendFault.INDETERMINATE_WRITTEN);
    assertThatThrownBy(() -> log.append(epoch, List.of(lazy(begin(tx)))))
        .isInstanceOf(IndeterminateException.class);
    log.crash(0);
    assertThat(log.openAnother().read(tx)).hasSize(1);
  }

  @Test
  void a_full_log_rejects_only_new_transactions() throws Exception {
    Epoch epoch = log.acquire("node-1", LEASE);
    log.append(epoch, List.of(begin(tx)));
    log.full(true);
    assertThatThrownBy(() -> log.append(epoch, List.of(begin(tx("other")))))
        .isInstanceOf(LogFullException.class);
    assertThat(log.read(tx("other"))).isEmpty();
    log.append(epoch, List.of(step(tx, 1), end(tx, 2)));
    log.full(false);
    log.append(epoch, List.of(begin(tx("other"))));
  }

  @Test
  void an_out_of_range_number_of_appends_is_rejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> log.crash(1));
    assertThatIllegalArgumentException().isThrownBy(() -> log.persist(-1));
  }
}
