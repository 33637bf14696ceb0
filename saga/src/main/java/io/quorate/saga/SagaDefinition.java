package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a saga: its steps, their order and its deadline. Immutable and thread-safe. A
 * definition is validated when it is built, so that its sagas can always be undone before their
 * point of no return and only move forward after it.
 *
 * <p>A running saga keeps the version with which it started. To let it finish after a change,
 * register the old definition alongside the new one, or give the new one a {@link Migration}.
 *
 * @param <I> the saga's input type
 */
public final class SagaDefinition<I> {

  /** The {@link ProtocolId} family that identifies sagas in the log. */
  public static final String FAMILY = "saga";

  private final ProtocolId id;
  private final Codec<I> input;
  private final SagaShape<I> shape;
  private final @Nullable Duration deadline;
  private final Durability durability;
  private final Map<Integer, Migration<I>> migrations;
  private final SagaTags<I> tags;
  private final String namespace;
  private final SagaChecks checks;

  SagaDefinition(
      ProtocolId id,
      Codec<I> input,
      SagaShape<I> shape,
      @Nullable Duration deadline,
      Durability durability,
      Map<Integer, Migration<I>> migrations,
      SagaTags<I> tags,
      String namespace,
      SagaChecks checks) {
    this.id = id;
    this.input = input;
    this.shape = shape;
    this.deadline = deadline;
    this.durability = durability;
    this.migrations = Map.copyOf(migrations);
    this.tags = tags;
    this.namespace = namespace;
    this.checks = checks;
  }

  /**
   * Returns a builder for a definition.
   *
   * @param name a name of 1..100 bytes that is unique among the sagas of a log
   * @param version at least 1; increase it whenever the steps or the input type change
   */
  public static <I> SagaBuilder<I> named(String name, int version, Class<I> input) {
    return named(name, version, Codec.of(input));
  }

  /**
   * Returns a builder like {@link #named(String, int, Class)}, with a custom codec for the input.
   */
  public static <I> SagaBuilder<I> named(String name, int version, Codec<I> input) {
    return new SagaBuilder<>(new ProtocolId(FAMILY, name, version), requireNonNull(input, "input"));
  }

  /** Returns the name and version that identify this definition in the log. */
  public ProtocolId id() {
    return id;
  }

  /** Returns the codec with which the input is stored in the log. */
  public Codec<I> input() {
    return input;
  }

  /** Returns all steps, including nested ones, in topological order. */
  public List<Step<I, ?>> steps() {
    return shape.steps();
  }

  /** Returns the names of the steps that must complete before {@code step} starts. */
  public Set<String> after(String step) {
    return shape.after(step);
  }

  /**
   * Returns the time after which a saga is undone unless it has passed its point of no return, or
   * empty if there is no deadline.
   */
  public Optional<Duration> deadline() {
    return Optional.ofNullable(deadline);
  }

  /** Returns the setting that determines which log records are fsynced. */
  public Durability durability() {
    return durability;
  }

  /**
   * Returns a copy whose new sagas are known to participants as {@code namespace::id}, so that two
   * applications can use the same ids. Everything else, including {@link StepContext#tx}, uses the
   * plain id. A saga keeps the namespace with which it started, or the absence of one.
   *
   * @param namespace 1 to 40 letters, digits, dots, underscores or hyphens. Together with an id, it
   *     must fit into 126 characters
   */
  public SagaDefinition<I> inNamespace(String namespace) {
    return new SagaDefinition<>(
        id,
        input,
        shape,
        deadline,
        durability,
        migrations,
        tags,
        KeyNamespace.requireValid(namespace),
        checks);
  }

  /**
   * Returns a copy whose steps are {@linkplain Step#guarded() guarded}, unless they or this
   * definition have chosen otherwise.
   */
  public SagaDefinition<I> guardedByDefault() {
    return with(checks.orGuarded());
  }

  /** Returns a copy for tests, which assumes the receipts that mocks do not issue. */
  SagaDefinition<I> trustingMocks() {
    return with(checks.trustingMocks());
  }

  private SagaDefinition<I> with(SagaChecks other) {
    return new SagaDefinition<>(
        id, input, shape, deadline, durability, migrations, tags, namespace, other);
  }

  SagaChecks checks() {
    return checks;
  }

  /** Returns this definition as a pure state machine, for use by coordinators and the test kit. */
  public TransactionProtocol<?> protocol() {
    return new SagaProtocol<>(this);
  }

  /**
   * Returns an estimate of how long a saga can stay open without an operator: the longest path
   * through its waits, timeouts and retries, forward and back. A barrier that ignores the due times
   * of calls must retain its rows for longer. A computed wait counts as zero, a list as one item,
   * and unlimited retries as one attempt.
   */
  public Duration longestDuration() {
    return SagaDurations.longest(shape, deadline);
  }

  /**
   * For configuration frameworks: returns the names that {@link #withOptions} accepts.
   *
   * @hidden
   */
  public Set<String> stepNames() {
    Set<String> names = new LinkedHashSet<>(shape.names());
    if (shape.onEnd() != null) {
      names.add(Step.ON_END);
    }
    return names;
  }

  /**
   * For configuration frameworks: returns a copy in which a step has other options.
   *
   * @param name that of a step, of a list for its items, or {@code @end}
   * @param change returns the result of calling option methods on its argument
   * @hidden
   */
  public SagaDefinition<I> withOptions(String name, UnaryOperator<Step<?, ?>> change) {
    return new SagaDefinition<>(
        id,
        input,
        shape.with(id.toString(), name, change),
        deadline,
        durability,
        migrations,
        tags,
        namespace,
        checks);
  }

  /** Returns the definition of one saga, with a step for each of its recorded items. */
  SagaDefinition<I> expanded(Function<String, StepFlow> flows) {
    return shape.hasLists()
        ? new SagaDefinition<>(
            id,
            input,
            shape.expanded(id.toString(), flows),
            deadline,
            durability,
            migrations,
            tags,
            namespace,
            checks)
        : this;
  }

  String namespace() {
    return namespace;
  }

  SagaTags<I> tags() {
    return tags;
  }

  SagaShape<I> shape() {
    return shape;
  }

  Map<Integer, Migration<I>> migrations() {
    return migrations;
  }

  @Override
  public String toString() {
    return id + " " + shape;
  }
}
