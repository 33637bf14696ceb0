package io.quorate.tcc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.Deferral;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.remote.BranchHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A participant of TCC transactions: it reserves something until the transaction is decided, then
 * confirms or cancels the reservation. Immutable and safe for use by many threads.
 *
 * <pre>{@code
 * var bankA = Participant.named("bank-a", Debit.class, Long.class)
 *     .jdbc(dataSource, Barrier.postgres("tcc_barrier"), new Accounts());
 * }</pre>
 *
 * @param <I> what is to be reserved
 * @param <R> what the reservation answers
 */
public final class Participant<I, R> {

  /** The longest answer to a reservation, encoded, in bytes. */
  public static final int ANSWER_BYTES_MAX = 16 << 10;

  private final String name;
  private final Codec<I> input;
  private final Codec<R> answer;
  private final Terms terms;
  private final Backend backend;
  private final boolean asks;
  private final Optional<CallLimit> slots;
  private final Duration patience;

  Participant(
      String name, Codec<I> input, Codec<R> answer, Terms terms, Backend backend, boolean asks) {
    this(name, input, answer, terms, backend, asks, Optional.empty(), Deferral.PATIENCE);
  }

  private Participant(
      String name,
      Codec<I> input,
      Codec<R> answer,
      Terms terms,
      Backend backend,
      boolean asks,
      Optional<CallLimit> slots,
      Duration patience) {
    this.name = name;
    this.input = input;
    this.answer = answer;
    this.terms = terms;
    this.backend = backend;
    this.asks = asks;
    this.slots = slots;
    this.patience = patience;
  }

  /**
   * Starts the description of a participant whose payloads are written by {@link Codec#of(Class)}.
   *
   * @param name its name in the log: printable ASCII without space, '#' and '/', at most {@value
   *     BranchRef#BRANCH_LENGTH_MAX} characters. Do not change it while unfinished transactions use
   *     it
   * @throws IllegalArgumentException the name breaks one of these rules
   * @throws io.quorate.core.tx.codec.UnsupportedPayloadException a type cannot be stored; names the
   *     part
   */
  public static <I, R> ParticipantKinds<I, R> named(String name, Class<I> input, Class<R> answer) {
    return named(name, Codec.of(input), Codec.of(answer));
  }

  /** The same with codecs of your own. */
  public static <I, R> ParticipantKinds<I, R> named(String name, Codec<I> input, Codec<R> answer) {
    return new ParticipantKinds<>(
        requireName("name", name),
        requireNonNull(input, "input"),
        requireNonNull(answer, "answer"));
  }

  static String requireName(String field, String name) {
    requireNonNull(name, field);
    if (name.indexOf(BranchPlan.SCOPE_SEPARATOR) >= 0) {
      throw new IllegalArgumentException(
          "%s: \"%s\" (expected: without '%c')".formatted(field, name, BranchPlan.SCOPE_SEPARATOR));
    }
    requireBranch(name);
    return name;
  }

  /** The rules of {@link BranchRef}, before a transaction depends on them. */
  static void requireBranch(String name) {
    new BranchRef(new TxId("any"), name, Phase.TRY, 1, Epoch.NONE, Instant.EPOCH);
  }

  /**
   * The same with another timeout and other retries. Default: {@link Terms#defaults()}: 10 s for a
   * call, five attempts to reserve, and retries without limit to confirm or cancel.
   */
  public Participant<I, R> on(Terms others) {
    return new Participant<>(
        name, input, answer, requireNonNull(others, "others"), backend, asks, slots, patience);
  }

  /**
   * The same, declared to ask by itself for the outcomes of transactions whose reservations it has
   * held for too long: by a {@link HeldSweeper} in its own process. Coordinators that are {@link
   * TccConfig#leased} accept only such participants.
   */
  public Participant<I, R> asking() {
    return new Participant<>(name, input, answer, terms, backend, true, slots, patience);
  }

  /**
   * The same with at most so many calls at a time from this process. Others wait in their order;
   * the timeout of a call begins after that. Default: no limit.
   *
   * @param calls at least 1
   */
  public Participant<I, R> atMost(int calls) {
    return new Participant<>(
        name, input, answer, terms, backend, asks, Optional.of(new CallLimit(calls)), patience);
  }

  /**
   * The same with another patience: how long calls that were {@linkplain Verdict.Unknown#notSent
   * not sent}, or that find an earlier one {@linkplain Verdict.Unknown#inProgress in progress}, are
   * repeated without using up an attempt. The transaction's timeout still applies. Default 1
   * minute; 0 to 30 days.
   */
  public Participant<I, R> patience(Duration time) {
    Duration checked = Deferral.requirePatience("participant " + name, time);
    return new Participant<>(name, input, answer, terms, backend, asks, slots, checked);
  }

  Duration patience() {
    return patience;
  }

  Optional<CallLimit> slots() {
    return slots;
  }

  Codec<I> input() {
    return input;
  }

  /** A reservation with this participant, to be made in a transaction; named as the participant. */
  public Reservation<R> with(I what) {
    return new Reservation<>(this, name, input.encode(requireNonNull(what, "what")));
  }

  /**
   * The handler that serves this participant over HTTP ({@code TxHttp.participant}) or gRPC to a
   * coordinator that has a {@link ParticipantKinds#http} of the same types.
   */
  public BranchHandler handler() {
    return (ref, body) -> backend.perform(ref, body, null);
  }

  /** Its name in the log. */
  public String name() {
    return name;
  }

  Codec<R> answer() {
    return answer;
  }

  Terms terms() {
    return terms;
  }

  Backend backend() {
    return backend;
  }

  boolean asks() {
    return asks;
  }

  @Override
  public String toString() {
    return "Participant[" + name + "]";
  }
}
