package io.quorate.tcc;

import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import java.sql.Connection;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Calls typed code with bytes. */
record Payloads<I, R>(Codec<I> input, Codec<R> answer, Resource<I, R> resource) {
  private static final byte[] NOTHING = new byte[0];

  /** Runs the method of the call's phase; its answer, which only a try has. */
  byte[] run(BranchRef ref, byte[] bytes, byte @Nullable [] held, @Nullable Connection connection)
      throws Exception {
    I typed = input.decode(bytes);
    TccCall<R> call = call(ref, held, connection);
    return switch (ref.phase()) {
      case TRY -> encoded(resource.reserve(call, typed));
      case CONFIRM -> {
        resource.confirm(call, typed);
        yield NOTHING;
      }
      case CANCEL -> {
        resource.cancel(call, typed);
        yield NOTHING;
      }
    };
  }

  private TccCall<R> call(BranchRef ref, byte @Nullable [] held, @Nullable Connection connection) {
    R known = ref.phase() == Phase.TRY || held == null ? null : answer.decode(held);
    return new TccCall<>(ref, known, connection);
  }

  /**
   * The same as statements, where they are all there is to it.
   *
   * @param kept makes of a try's answer what its row keeps
   */
  Optional<SqlChanges> changes(
      BranchRef ref, byte[] bytes, byte @Nullable [] held, UnaryOperator<byte[]> kept) {
    if (!(resource instanceof SqlCode<I, R> code)) {
      return Optional.empty();
    }
    I typed = input.decode(bytes);
    TccCall<R> call = call(ref, held, null);
    SqlChanges changes = code.changes(ref.phase(), call, typed);
    return Optional.of(
        ref.phase() == Phase.TRY
            ? changes.answering(kept.apply(encoded(code.resource().answer(call, typed))))
            : changes);
  }

  void requireReadable(byte[] bytes, byte @Nullable [] held) {
    Object unused = input.decode(bytes);
    if (held != null) {
      unused = answer.decode(held);
    }
  }

  private byte[] encoded(R value) {
    try {
      return bounded(answer.encode(value));
    } catch (PayloadException unencodable) {
      throw new UnstorableResultException(unencodable);
    }
  }

  /** All answers of a transaction share one record. */
  static byte[] bounded(byte[] answer) {
    if (answer.length > Participant.ANSWER_BYTES_MAX) {
      throw new UnstorableResultException(
          "answer: %d bytes (expected: <= %d)"
              .formatted(answer.length, Participant.ANSWER_BYTES_MAX));
    }
    return answer;
  }
}
