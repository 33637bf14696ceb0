package io.quorate.tcc;

import io.quorate.core.internal.tx.ExternalWork;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.HeldBranch;
import io.quorate.core.tx.barrier.HeldBranches;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.barrier.SqlWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Code behind a barrier: one row for each branch, in the participant's own database. */
final class JdbcBackend implements Backend {
  private static final Logger LOGGER = LoggerFactory.getLogger(Participant.class);

  private final String participant;
  private final DataSource dataSource;
  private final Barrier barrier;
  private final HeldBranches rows;
  private final TryMode mode;
  private final Payloads<?, ?> code;

  JdbcBackend(
      String participant,
      DataSource dataSource,
      Barrier barrier,
      TryMode mode,
      Payloads<?, ?> code) {
    this.participant = participant;
    this.dataSource = dataSource;
    this.barrier = barrier;
    this.rows = HeldBranches.of(barrier);
    this.mode = mode;
    this.code = code;
  }

  String participant() {
    return participant;
  }

  DataSource dataSource() {
    return dataSource;
  }

  HeldBranches rows() {
    return rows;
  }

  /**
   * Cancels an orphaned reservation under the epoch that called for it last; refused if a newer one
   * has called meanwhile.
   */
  boolean cancelHeld(HeldBranch row, HeldPayload held) throws Exception {
    Verdict verdict = perform(ref(row, Phase.CANCEL), held.input(), held.answer());
    return verdict instanceof Verdict.Ok;
  }

  /** Marks a row as confirmed and does nothing else: an operator has to check the reservation. */
  boolean closeHeld(HeldBranch row) {
    AtomicBoolean open = new AtomicBoolean();
    Verdict verdict =
        barrier.execute(
            dataSource,
            ref(row, Phase.CONFIRM),
            connection -> {
              open.set(true);
              return new byte[0];
            });
    return verdict instanceof Verdict.Ok && open.get();
  }

  private static BranchRef ref(HeldBranch row, Phase phase) {
    Epoch epoch = new Epoch("inquiry", row.epoch());
    return new BranchRef(row.tx(), row.branch(), phase, 1, epoch, row.startedAt());
  }

  @Override
  public void requireReadable(byte[] input, byte @Nullable [] held) {
    code.requireReadable(input, held);
  }

  @Override
  public Verdict perform(BranchRef ref, byte[] input, byte @Nullable [] held) throws Exception {
    if (ref.phase() != Phase.TRY) {
      // Without the answer of the try, the row has to be read first.
      SqlWork<byte[]> finish = connection -> finish(connection, ref, input, held);
      SqlWork<byte[]> code = mode == TryMode.EXTERNAL ? (ExternalWork) finish::on : finish;
      return barrier.execute(dataSource, ref, held == null ? code : work(ref, input, held, code));
    }
    return switch (mode) {
      case TRANSACTIONAL -> {
        SqlWork<byte[]> code = connection -> kept(input, run(ref, input, null, connection));
        yield answered(barrier.execute(dataSource, ref, work(ref, input, null, code)));
      }
      case EXTERNAL -> reserveElsewhere(ref, input);
    };
  }

  private byte[] kept(byte[] input, byte @Nullable [] answer) {
    return new HeldPayload(participant, input, answer).encode();
  }

  /** The work to run in the barrier: the participant's code, or its statements. */
  private SqlWork<byte[]> work(
      BranchRef ref, byte[] input, byte @Nullable [] held, SqlWork<byte[]> code) {
    try {
      Optional<SqlChanges> changes =
          this.code.changes(ref, input, held, answer -> kept(input, answer));
      return changes.isPresent() ? changes.get() : code;
    } catch (Refusal refusal) {
      // Thrown again after the barrier, which keeps the refusal.
      return code;
    }
  }

  /** Reads the try's answer from the row where the caller does not pass it. */
  private byte[] finish(Connection connection, BranchRef ref, byte[] input, byte @Nullable [] held)
      throws SQLException {
    byte[] answer = held;
    if (answer == null) {
      answer =
          rows.answer(connection, ref.tx(), ref.branch())
              .flatMap(HeldPayload::decode)
              .flatMap(HeldPayload::answered)
              .orElse(null);
    }
    return run(ref, input, answer, mode == TryMode.TRANSACTIONAL ? connection : null);
  }

  private Verdict reserveElsewhere(BranchRef ref, byte[] input) throws Exception {
    byte[] attempt = kept(input, null);
    Verdict begun = barrier.execute(dataSource, ref, connection -> attempt);
    if (!(begun instanceof Verdict.Ok(byte[] row))) {
      return begun;
    }
    byte[] answer;
    try {
      answer = code.run(ref, input, null, null);
    } catch (Refusal refusal) {
      return refusedElsewhere(ref, refusal, isSame(row, attempt));
    } catch (Throwable failed) {
      Verdict.Unknown verdict = Verdict.Unknown.of(failed);
      if (!verdict.isNotSent()) {
        throw failed;
      }
      // Repeated like any call that was not sent, but the row is open and needs a cancel.
      return Verdict.Unknown.inProgress(verdict.cause());
    }
    // A cancel may have run meanwhile, and found nothing to undo.
    Verdict still = barrier.execute(dataSource, ref, connection -> attempt);
    if (still instanceof Verdict.No) {
      undoLate(ref, input, answer);
    }
    return still instanceof Verdict.Ok ? new Verdict.Ok(answer) : still;
  }

  /**
   * Undoes a reservation that was made after its cancel: for the coordinator the branch is
   * cancelled already.
   */
  private void undoLate(BranchRef ref, byte[] input, byte[] answer) throws Exception {
    try {
      byte[] unused = code.run(cancelOf(ref), input, answer, null);
    } catch (Throwable stranded) {
      LOGGER.error("late reservation not undone: undo it by hand ref={}", ref, stranded);
      throw stranded;
    }
  }

  /**
   * A refusal is definite only if no earlier attempt can still have its effect; otherwise the
   * branch has to be cancelled.
   */
  private Verdict refusedElsewhere(BranchRef ref, Refusal refusal, boolean first) {
    if (!first) {
      return new Verdict.Unknown(
          "refused after an attempt whose outcome is not known: " + refusal.reason());
    }
    Verdict closed = barrier.execute(dataSource, cancelOf(ref), connection -> new byte[0]);
    return closed instanceof Verdict.Ok
        ? new Verdict.No(refusal.reason())
        : new Verdict.Unknown("refused, but its row is still open: " + refusal.reason());
  }

  /** A row that this very call has written is answered by the array it was written from. */
  @SuppressWarnings("ReferenceEquality") // An equal array may be that of an earlier attempt.
  private static boolean isSame(byte[] row, byte[] attempt) {
    return row == attempt;
  }

  private static BranchRef cancelOf(BranchRef ref) {
    return new BranchRef(
        ref.tx(), ref.branch(), Phase.CANCEL, ref.attempt(), ref.epoch(), ref.startedAt());
  }

  /** The code's answer instead of the whole row. */
  private static Verdict answered(Verdict verdict) {
    if (!(verdict instanceof Verdict.Ok(byte[] row))) {
      return verdict;
    }
    Optional<byte[]> answer = HeldPayload.decode(row).flatMap(HeldPayload::answered);
    return answer.isPresent()
        ? new Verdict.Ok(answer.get())
        : new Verdict.Unknown("the branch's row was written by another kind of participant");
  }

  /** An exception from the code passes through the barrier, which rolls back. */
  private byte[] run(
      BranchRef ref, byte[] input, byte @Nullable [] held, @Nullable Connection connection)
      throws SQLException {
    try {
      return code.run(ref, input, held, connection);
    } catch (SQLException | RuntimeException thrown) {
      throw thrown;
    } catch (Exception checked) {
      if (checked instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IllegalStateException(checked.toString(), checked);
    }
  }
}
