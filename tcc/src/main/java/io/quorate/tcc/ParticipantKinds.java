package io.quorate.tcc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.remote.http.HttpParticipant;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of participants: each method completes a description started by {@link
 * Participant#named}.
 *
 * @param <I> what is to be reserved
 * @param <R> what the reservation answers
 */
public final class ParticipantKinds<I, R> {
  private final String name;
  private final Codec<I> input;
  private final Codec<R> answer;

  ParticipantKinds(String name, Codec<I> input, Codec<R> answer) {
    this.name = name;
    this.input = input;
    this.answer = answer;
  }

  private Participant<I, R> of(Backend backend, boolean asks) {
    return new Participant<>(name, input, answer, Terms.defaults(), backend, asks);
  }

  private Payloads<I, R> typed(Resource<I, R> resource) {
    return new Payloads<>(input, answer, requireNonNull(resource, "resource"));
  }

  /** Code of this process that handles repeated and late calls itself; see {@link Resource}. */
  public Participant<I, R> local(Resource<I, R> resource) {
    return of(new LocalBackend(typed(resource)), false);
  }

  /** {@link #jdbc(DataSource, Barrier, TryMode, Resource)}, {@link TryMode#TRANSACTIONAL}. */
  public Participant<I, R> jdbc(DataSource dataSource, Barrier barrier, Resource<I, R> resource) {
    return jdbc(dataSource, barrier, TryMode.TRANSACTIONAL, resource);
  }

  /**
   * Code behind a barrier, which lets each phase have its effect at most once and in the right
   * order.
   *
   * @param dataSource the participant's own database; a pool, for each call takes a connection
   * @param barrier whose tables are there; best in a table that sagas do not use
   */
  public Participant<I, R> jdbc(
      DataSource dataSource, Barrier barrier, TryMode mode, Resource<I, R> resource) {
    requireNonNull(dataSource, "dataSource");
    requireNonNull(barrier, "barrier");
    requireNonNull(mode, "mode");
    return of(new JdbcBackend(name, dataSource, barrier, mode, typed(resource)), true);
  }

  /**
   * Statements behind a barrier: as {@link #jdbc}, in one round trip to PostgreSQL for each phase.
   *
   * @param dataSource the participant's own database; a pool, for each call takes a connection
   * @param barrier whose tables are there; best in a table that sagas do not use
   */
  public Participant<I, R> sql(DataSource dataSource, Barrier barrier, SqlResource<I, R> resource) {
    return jdbc(dataSource, barrier, new SqlCode<>(requireNonNull(resource, "resource")));
  }

  /**
   * Another process, by the contract of {@code io.quorate.core.tx.remote}: the input is posted in
   * each phase, and the body of the answer to a try is what the reservation answers.
   */
  public Participant<I, R> http(HttpParticipant participant) {
    requireNonNull(participant, "participant");
    return of((ref, body, held) -> checked(ref.phase(), participant.call(ref, body)), false);
  }

  /**
   * Any code that answers with verdicts: a gRPC stub behind {@code GrpcParticipant}, for example.
   */
  public Participant<I, R> calls(BranchCall<I> call) {
    requireNonNull(call, "call");
    return of(
        new Backend() {
          @Override
          public Verdict perform(BranchRef ref, byte[] body, byte @Nullable [] held)
              throws Exception {
            return checked(ref.phase(), call.perform(ref, input.decode(body)));
          }

          @Override
          public void requireReadable(byte[] body, byte @Nullable [] held) {
            I unused = input.decode(body);
          }
        },
        false);
  }

  /**
   * An answer that cannot be decoded, a proxy's page for example, counts as unknown: the try is
   * repeated.
   */
  private Verdict checked(Phase phase, Verdict verdict) {
    if (phase == Phase.TRY && verdict instanceof Verdict.Ok(byte[] bytes)) {
      R unused = answer.decode(Payloads.bounded(bytes));
    }
    return verdict;
  }
}
