package io.quorate.spring;

import io.quorate.saga.SagaDefinition;
import io.quorate.spring.internal.SetupException;
import java.util.List;
import java.util.stream.Stream;

/** The context's saga definitions, with the options of {@code quorate.sagas} applied. */
record SagaDefinitions(List<SagaDefinition<?>> all, QuorateProperties properties) {
  /** Returns the definitions to register. */
  SagaDefinition<?>[] configured() {
    return all.stream().map(this::configure).toArray(SagaDefinition<?>[]::new);
  }

  <I> SagaDefinition<I> configure(SagaDefinition<I> original) {
    String namespace = properties.sagaNamespace();
    SagaDefinition<I> saga =
        namespace == null
            ? original
            : StrictBinding.validated(
                "quorate.saga-namespace", () -> original.inNamespace(namespace));
    saga = properties.requiresReceipts() ? saga.guardedByDefault() : saga;
    QuorateProperties.Saga options = properties.sagas().get(saga.id().name());
    if (options == null) {
      return saga;
    }
    for (var step : options.steps().entrySet()) {
      if (original.stepNames().contains(step.getKey())) {
        SagaDefinition<I> before = saga;
        saga =
            StrictBinding.validated(
                "quorate.sagas.%s.steps.%s".formatted(saga.id().name(), step.getKey()),
                () -> before.withOptions(step.getKey(), step.getValue()::applyTo));
      }
    }
    return saga;
  }

  /** Rejects properties that name no saga, or no step in any of its versions. */
  void requireKnownNames() {
    for (var options : properties.sagas().entrySet()) {
      String property = "quorate.sagas." + options.getKey();
      requireOneOf(property, options.getKey(), all.stream().map(saga -> saga.id().name()));
      for (String step : options.getValue().steps().keySet()) {
        requireOneOf(
            property + ".steps." + step,
            step,
            all.stream()
                .filter(saga -> saga.id().name().equals(options.getKey()))
                .flatMap(saga -> saga.stepNames().stream()));
      }
    }
  }

  private static void requireOneOf(String property, String name, Stream<String> names) {
    List<String> known = names.distinct().sorted().toList();
    if (!known.contains(name)) {
      throw new SetupException(
          "%s: no such name (expected: one of %s)".formatted(property, known),
          "Correct or remove the property. Write a name with special characters as \"[a/b]\".",
          null);
    }
  }
}
