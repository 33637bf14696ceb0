package io.quorate.testkit.crash;

import static java.util.stream.Collectors.toSet;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.testkit.sim.SimTransactionLog;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A handle on a simulated log, where the caller chooses which appends a crash loses.
 *
 * @param disk the simulated log
 * @param log the log as the coordinator sees it
 * @param view derives {@code log} from {@code disk} for each process; the identity, except in tests
 *     that inject defects
 */
record SimLogHandle(
    SimTransactionLog disk, TransactionLog log, Function<SimTransactionLog, TransactionLog> view)
    implements LogHandle {

  static SimLogHandle on(SimTransactionLog disk, Function<SimTransactionLog, TransactionLog> view) {
    return new SimLogHandle(disk, view.apply(disk), view);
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
    // A simulated log holds no resources.
  }
}
