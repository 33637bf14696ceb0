package io.quorate.saga;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.TransactionRuntime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where the sagas of a coordinator run: in this process, or in the instance that holds the log. */
interface SagaRuntime extends AutoCloseable {
  /** As {@link TransactionRuntime#start(ProtocolId, TxId, byte[])}. */
  CompletableFuture<Outcome<byte[]>> start(ProtocolId id, TxId tx, byte[] input);

  Optional<Outcome<byte[]>> outcome(TxId tx);

  /** As {@link TransactionRuntime#pending}, for a caller that is still waiting. */
  Outcome<byte[]> pending(TxId tx);

  CoordinatorState state();

  /** Empty while another instance holds the log. */
  Optional<TransactionRuntime> local();

  /** As {@link #local}, or an exception that names the other instance. */
  TransactionRuntime requireLocal();

  @Override
  void close();

  /** Always in this process. */
  record Local(TransactionRuntime runtime) implements SagaRuntime {
    @Override
    public CompletableFuture<Outcome<byte[]>> start(ProtocolId id, TxId tx, byte[] input) {
      return runtime.start(id, tx, input);
    }

    @Override
    public Optional<Outcome<byte[]>> outcome(TxId tx) {
      return runtime.outcome(tx);
    }

    @Override
    public Outcome<byte[]> pending(TxId tx) {
      return runtime.pending(tx);
    }

    @Override
    public CoordinatorState state() {
      return runtime.state();
    }

    @Override
    public Optional<TransactionRuntime> local() {
      return Optional.of(runtime);
    }

    @Override
    public TransactionRuntime requireLocal() {
      return runtime;
    }

    @Override
    public void close() {
      runtime.close();
    }
  }
}
