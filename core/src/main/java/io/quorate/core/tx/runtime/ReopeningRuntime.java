package io.quorate.core.tx.runtime;

import io.quorate.core.internal.tx.host.CoordinatorHost;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.ProtocolId;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link RuntimeHandle} for a coordinator that can lose its log to another process and acquire it
 * again. Each period in which it runs transactions is a <em>tenure</em>, with a runtime of its own.
 *
 * @param host manages the coordinator's lifecycle and starts each tenure
 * @param isReplica true in active-active mode ({@code share}); false in active-standby mode ({@code
 *     join}), where only the active instance provides the operator API
 */
record ReopeningRuntime(CoordinatorHost host, boolean isReplica) implements RuntimeHandle {
  @Override
  public Optional<TransactionRuntime> active() {
    return host.active().map(tenure -> new TransactionRuntime(host, tenure));
  }

  @Override
  public TransactionRuntime get() {
    return new TransactionRuntime(host, host.tenure());
  }

  @Override
  public CompletableFuture<Outcome<byte[]>> start(
      ProtocolId id, TxId tx, byte[] input, Function<Instant, LogRecord> enlist) {
    return host.start(id, tx, input, enlist);
  }

  @Override
  public Optional<Outcome<byte[]>> outcome(TxId tx) {
    return host.outcome(tx);
  }

  @Override
  public Outcome<byte[]> pending(TxId tx) {
    return host.pending(tx);
  }

  @Override
  public Epoch epoch() {
    return host.active()
        .map(tenure -> tenure.engine().ownership().epochForNew())
        .orElse(Epoch.NONE);
  }

  @Override
  public Operator operator() {
    return isReplica ? new Operator(host.commands()) : get().operator();
  }

  @Override
  public CoordinatorState state() {
    return host.state();
  }

  @Override
  public void close() {
    host.close();
  }
}
