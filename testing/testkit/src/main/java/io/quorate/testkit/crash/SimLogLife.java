package io.quorate.testkit.crash;

import static java.util.stream.Collectors.toSet;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.testkit.sim.SimTransactionLog;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A simulated log: a crash loses exactly what it is told to.
 *
 * @param disk the log itself
 * @param log what the coordinator sees of it
 * @param view makes that of each life's log: itself, but for tests of this package
 */
record SimLogLife(
    SimTransactionLog disk, TransactionLog log, Function<SimTransactionLog, TransactionLog> view)
    implements LogHandle {

  static SimLogLife on(SimTransactionLog disk, Function<SimTransactionLog, TransactionLog> view) {
    return new SimLogLife(disk, view.apply(disk), view);
  }

  @Override
  public String prefix() {
    return "tx-";
  }

  @Override
  public int volatileAppends() {
    return disk.volatileAppends();
  }

  @Override
  public LogHandle crash(int kept) {
    disk.crash(kept);
    return on(disk.openAnother(), view);
  }

  @Override
  public LogHandle pause() {
    disk.persist(disk.volatileAppends());
    return on(disk.openAnother(), view);
  }

  @Override
  public Set<String> locks(TxId tx) {
    return disk.locks().entrySet().stream()
        .filter(lock -> lock.getValue().equals(tx))
        .map(Map.Entry::getKey)
        .collect(toSet());
  }

  @Override
  public void end() {
    // No other process has it open.
  }
}
