package io.quorate.tcc;

import java.util.function.Function;

/** A stub resource that reserves nothing and computes its response from the input. */
record StubResource<I, R>(Function<I, R> answer) implements Resource<I, R> {
  static <I, R> StubResource<I, R> with(Function<I, R> answer) {
    return new StubResource<>(answer);
  }

  @Override
  public R reserve(TccCall<R> call, I input) {
    return answer.apply(input);
  }

  @Override
  public void confirm(TccCall<R> call, I input) {}

  @Override
  public void cancel(TccCall<R> call, I input) {}
}
