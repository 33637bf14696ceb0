package io.quorate.testkit.linearizability;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The model of a compare-and-set register: each key holds one value, which is initially null.
 *
 * <pre>
 *   put  arg             the value becomes arg; the result is ignored
 *   get  → result        the value is result
 *   cas  expect arg      result true:  the value was expect, and becomes arg
 *                        result false: the value was not expect, and is unchanged
 * </pre>
 *
 * <p>A {@code put} or {@code cas} with an unknown outcome matters only to operations that observe
 * the value it writes. Suppose that it changes the state to {@code w}. A {@code put} directly after
 * it would have the same effect without it. A {@code get} can follow only if it returns {@code w}.
 * A successful {@code cas}, or another unknown one that changes the state, can follow only if it
 * expects {@code w}, and an unsuccessful {@code cas} only if it expects something else. No other
 * operation can both follow it and depend on it. An unknown {@code put} whose value is never
 * observed can therefore be omitted, because only a {@code put}, or nothing, follows it.
 */
public final class Register implements Model<Register.Content> {

  /** The name of the operation that writes a value. */
  public static final String PUT = "put";

  /** The name of the operation that reads the value. */
  public static final String GET = "get";

  /** The name of the compare-and-set operation. */
  public static final String CAS = "cas";

  private static final Content EMPTY = new Content(null);

  /**
   * The state of one register.
   *
   * @param value the current value, or null if none has been written
   */
  public record Content(@Nullable Object value) {
    @Override
    public String toString() {
      return Values.shown(value);
    }
  }

  /** Creates the model, in which every register is initially empty. */
  public Register() {}

  @Override
  public Content initial() {
    return EMPTY;
  }

  @Override
  public Optional<Objection> objection(Operation operation) {
    return switch (operation.op()) {
      case PUT -> unless(operation.expected() == null, "expect", operation.expected(), "null");
      case GET ->
          unless(operation.argument() == null, "arg", operation.argument(), "null")
              .or(() ->
                  unless(operation.expected() == null, "expect", operation.expected(), "null"));
      case CAS ->
          switch (operation.outcome()) {
            case OK ->
                unless(
                    operation.result() instanceof Boolean,
                    "result",
                    operation.result(),
                    "true or false, whether the comparison matched");
            case FAILED ->
                unless(
                    !Boolean.TRUE.equals(operation.result()),
                    "result",
                    operation.result(),
                    "false or null, because ok is false");
            case UNKNOWN -> Optional.empty();
          };
      default -> unless(false, "op", operation.op(), "put, get or cas");
    };
  }

  private static Optional<Objection> unless(
      boolean good, String field, @Nullable Object value, String rule) {
    return good ? Optional.empty() : Optional.of(new Objection(field, Values.shown(value), rule));
  }

  @Override
  public Optional<Content> step(Content content, Operation operation) {
    return switch (operation.op()) {
      case PUT -> Optional.of(new Content(operation.argument()));
      case GET ->
          operation.isUnknown() || Objects.equals(content.value, operation.result())
              ? Optional.of(content)
              : Optional.empty();
      case CAS -> {
        boolean matches = Objects.equals(content.value, operation.expected());
        if (!operation.isUnknown() && !Objects.equals(operation.result(), matches)) {
          yield Optional.empty();
        }
        yield Optional.of(matches ? new Content(operation.argument()) : content);
      }
      default -> throw new IllegalArgumentException(objection(operation).toString());
    };
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return operation.op().equals(GET) || isMismatch(operation);
  }

  private static boolean isMismatch(Operation operation) {
    return operation.op().equals(CAS) && Boolean.FALSE.equals(operation.result());
  }

  @Override
  public boolean mayDependOn(Operation next, Operation unknown) {
    Object written = unknown.argument();
    return switch (next.op()) {
      case GET -> Objects.equals(next.result(), written);
      case CAS -> Objects.equals(next.expected(), written) != isMismatch(next);
      default -> false;
    };
  }
}
