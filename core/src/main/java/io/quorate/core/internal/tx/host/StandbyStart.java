package io.quorate.core.internal.tx.host;

import io.quorate.core.internal.tx.engine.Views;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Starts a transaction on a standby, which cannot run transactions itself. The standby writes the
 * first record to the log, where the active coordinator finds it, and then polls for the outcome.
 */
record StandbyStart(JoinableLog log, Views views, OutcomeWatcher watcher) {
  /**
   * The amount by which the first record's due time is backdated. This instance's log clock can be
   * ahead of the active coordinator's, which would otherwise delay the start.
   */
  private static final Duration SKEW = Duration.ofSeconds(2);

  CompletableFuture<Outcome<byte[]>> run(
      TransactionProtocol<?> protocol, TxId tx, byte[] input, Function<Instant, LogRecord> enlist) {
    try {
      Outcome<byte[]> known = Views.unknown(tx);
      if (!submit(enlist)) {
        List<LogRecord> history = log.read(tx);
        Views.requireSame(protocol, tx, history, input);
        known = views.standing(tx, history).outcome();
      }
      return known instanceof Outcome.Pending<byte[]> pending
          ? watcher.watch(pending)
          : CompletableFuture.completedFuture(known);
    } catch (Throwable notBegun) {
      return CompletableFuture.failedFuture(notBegun);
    }
  }

  /** Returns false if the ID exists. */
  private boolean submit(Function<Instant, LogRecord> enlist) {
    Instant now = log.now();
    LogRecord begin = enlist.apply(now);
    try {
      log.submit(
          new LogRecord(
              begin.tx(),
              0,
              begin.kind(),
              begin.force(),
              now.minus(SKEW),
              begin.locks(),
              begin.body()));
      return true;
    } catch (SequenceConflictException exists) {
      return false;
    }
  }
}
