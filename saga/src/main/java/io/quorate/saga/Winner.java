package io.quorate.saga;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link Steps#firstOf} step: the option that came first, with its value.
 * Immutable.
 */
public final class Winner {
  private final Step<?, ?> option;
  private final byte[] value;

  Winner(Step<?, ?> option, byte[] value) {
    this.option = option;
    this.value = value;
  }

  /**
   * Returns the value to {@linkplain SagaCoordinator#signal signal} to a {@code firstOf} step for
   * one of its options.
   *
   * @param option a step created by {@link Steps#await}
   */
  public static <R> Winner of(Step<?, R> option, @Nullable R value) {
    if (option.role() != StepRole.AWAIT) {
      throw new IllegalArgumentException(
          "option: " + option.name() + " (expected: a step created by await)");
    }
    return new Winner(option, option.codec().encode(value));
  }

  /** Returns the name of the option that came first. */
  public String name() {
    return option.name();
  }

  /** Returns whether this option came first. */
  public boolean is(Step<?, ?> option) {
    return name().equals(option.name());
  }

  /**
   * Returns the value of this option's signal; empty if another option came first, or it has no
   * value.
   */
  public <R> Optional<R> valueOf(Step<?, R> option) {
    return is(option) ? option.decode(value) : Optional.empty();
  }

  byte[] encodedValue() {
    return value;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Winner that
        && is(that.option)
        && option.codec().isSame(value, that.value);
  }

  @Override
  public int hashCode() {
    return name().hashCode();
  }

  /** Omits the value, which may be confidential. */
  @Override
  public String toString() {
    return "Winner[" + name() + "]";
  }
}
