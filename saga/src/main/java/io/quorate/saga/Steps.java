package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;

/**
 * Makes steps for sagas with input {@code I}; see {@link Step#on(Class)}.
 *
 * <p>The methods ending in {@code Call} take actions that return a {@link Verdict}, as HTTP and
 * gRPC participants do; their {@code Ok} carries the result encoded by the step's codec.
 *
 * @param <I> the saga's input
 */
public final class Steps<I> {

  Steps() {}

  /** A step that can be undone and returns {@code result}. */
  public <R> Step<I, R> compensatable(
      String name,
      Class<R> result,
      Step.Action<I, R> action,
      Step.Compensation<I, R> compensation) {
    return compensatable(name, Codec.of(result), action, compensation);
  }

  /** A step that can be undone and returns nothing. */
  public Step<I, Void> compensatable(String name, Step.Work<I> action, Step.Work<I> compensation) {
    requireNonNull(compensation, "compensation");
    return compensatableCall(
        name,
        Codec.of(Void.class),
        answering(action),
        (c, input, done) -> answering(compensation).run(c, input));
  }

  /** A step that can be undone and whose result has its own codec. */
  public <R> Step<I, R> compensatable(
      String name, Codec<R> codec, Step.Action<I, R> action, Step.Compensation<I, R> compensation) {
    requireNonNull(action, "action");
    requireNonNull(compensation, "compensation");
    return compensatableCall(
            name,
            codec,
            answering(codec, action),
            (c, input, done) -> {
              compensation.run(c, input, done);
              return new Verdict.Ok(new byte[0]);
            })
        .encodingItsResult();
  }

  /** The pivot, the step that decides. */
  public <R> Step<I, R> pivot(String name, Class<R> result, Step.Action<I, R> action) {
    return pivot(name, Codec.of(result), action);
  }

  /** The pivot, the step that decides and returns nothing. */
  public Step<I, Void> pivot(String name, Step.Work<I> action) {
    return pivotCall(name, Codec.of(Void.class), answering(action));
  }

  /** The pivot, the step that decides, with its own codec. */
  public <R> Step<I, R> pivot(String name, Codec<R> codec, Step.Action<I, R> action) {
    return pivotCall(name, codec, answering(codec, action)).encodingItsResult();
  }

  /** A step after the pivot. */
  public <R> Step<I, R> retriable(String name, Class<R> result, Step.Action<I, R> action) {
    return retriable(name, Codec.of(result), action);
  }

  /** A step after the pivot that returns nothing. */
  public Step<I, Void> retriable(String name, Step.Work<I> action) {
    return retriableCall(name, Codec.of(Void.class), answering(action));
  }

  /** A step after the pivot, with its own codec. */
  public <R> Step<I, R> retriable(String name, Codec<R> codec, Step.Action<I, R> action) {
    return retriableCall(name, codec, answering(codec, action)).encodingItsResult();
  }

  /** A step that can be undone, by a participant that answers with a verdict. */
  public <R> Step<I, R> compensatableCall(
      String name, Codec<R> codec, Step.Call<I> action, Step.UndoCall<I, R> compensation) {
    requireNonNull(compensation, "compensation");
    return Step.create(name, StepKind.COMPENSATABLE, codec, action, compensation);
  }

  /** The pivot, the step that decides, by a participant that answers with a verdict. */
  public <R> Step<I, R> pivotCall(String name, Codec<R> codec, Step.Call<I> action) {
    return Step.create(name, StepKind.PIVOT, codec, action, null);
  }

  /** A step after the pivot, by a participant that answers with a verdict. */
  public <R> Step<I, R> retriableCall(String name, Codec<R> codec, Step.Call<I> action) {
    return Step.create(name, StepKind.RETRIABLE, codec, action, null);
  }

  private static <I> Step.Call<I> answering(Step.Work<I> work) {
    requireNonNull(work, "action");
    return (c, input) -> {
      work.run(c, input);
      return new Verdict.Ok(new byte[0]);
    };
  }

  private static <I, R> Step.Call<I> answering(Codec<R> codec, Step.Action<I, R> action) {
    requireNonNull(codec, "codec");
    requireNonNull(action, "action");
    return (c, input) -> {
      R result = action.run(c, input);
      try {
        return new Verdict.Ok(codec.encode(result));
      } catch (PayloadException unencodable) {
        return new UnstorableResultException(unencodable).toVerdict();
      }
    };
  }
}
