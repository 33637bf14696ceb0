package io.quorate.saga;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.core.tx.codec.Codec;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link Steps#firstOf}. The saga runs it as a single {@code await} step whose
 * value names an option. All signals and the timeout therefore compete for one write-once slot,
 * which is why there can be only one winner.
 *
 * <p>A value is stored as <code>{"option":value}</code>, so that an operator can type it. Text is a
 * JSON string, no value is {@code null}, and any other value is the output of its codec.
 */
final class Choice {
  private static final int OPTIONS_MAX = 100;
  private static final Pattern STORED =
      Pattern.compile("\\s*\\{\\s*\"([\\w.-]+)\"\\s*:(.*)}\\s*", Pattern.DOTALL);
  private static final Codec<String> JSON_TEXT = Codec.json(String.class);

  private final Map<String, Step<?, ?>> options = new LinkedHashMap<>();

  private Choice(String name, List<? extends Step<?, ?>> all) {

    if (all.size() < 2 || all.size() > OPTIONS_MAX) {
      throw new IllegalArgumentException(
          "firstOf %s: %d options (expected: 2..%d)".formatted(name, all.size(), OPTIONS_MAX));
    }
    for (Step<?, ?> option : all) {
      StepNames.requireValid("option", option.name());
      boolean isWait = option.role() == StepRole.AWAIT || option.role() == StepRole.SLEEP;
      if (!isWait
          || option.isConditional()
          || option.choice() != null
          || options.put(option.name(), option) != null) {
        throw new IllegalArgumentException(
            "firstOf %s: option %s (expected: await and sleep steps with unique names, and without conditions)"
                .formatted(name, option.name()));
      }
    }
  }

  static <I> Step<I, Winner> step(String name, List<Step<I, ?>> options) {
    Choice choice = new Choice(name, options);
    return Step.<I, Winner>passive(
            name,
            StepKind.COMPENSATABLE,
            Codec.of("firstOf " + name, choice::encode, choice::decode),
            StepRole.AWAIT)
        .with(copy -> {
          copy.choice = choice;
          copy.waitTime = Collections.min(options.stream().map(Step::waitTime).toList());
          copy.waitEnd = (context, input, now) -> earliest(options, context, input, now);
        });
  }

  private static <I> WaitEnd.Expiry earliest(
      List<Step<I, ?>> options, StepContext context, I input, Instant now) {
    return options.stream()
        .map(option -> new WaitEnd.Expiry(option.expiry(context, input, now).at(), option.name()))
        .reduce((first, next) -> next.at().isBefore(first.at()) ? next : first)
        .orElseThrow();
  }

  List<String> signals() {
    return options.values().stream()
        .filter(option -> option.role() == StepRole.AWAIT)
        .map(Step::name)
        .toList();
  }

  /** Returns the signals that carry no value. */
  List<String> valueless() {
    return signals().stream().filter(name -> option(name).codec() == Codec.nothing()).toList();
  }

  /**
   * Returns the result when this option expires, or {@code null} if that is a timeout of the whole
   * step.
   */
  byte @Nullable [] resultAtExpiry(String earliest) {
    Step<?, ?> option = option(earliest);
    byte[] value = option.role() == StepRole.SLEEP ? new byte[0] : option.fallback();
    return value == null ? null : encode(new Winner(option, value));
  }

  /** Returns the option that a stored result names, if any. It needs no definition. */
  static @Nullable String winnerOf(byte @Nullable [] result) {
    Matcher stored = STORED.matcher(result == null ? "" : new String(result, ISO_8859_1));
    return stored.matches() ? stored.group(1) : null;
  }

  /**
   * Returns the option that decides when the wait expires. If a deployment has removed the recorded
   * one, that is the only option with a timeout; the result is empty if there are several.
   */
  Optional<String> expiring(SagaFact.@Nullable Choosing recorded) {
    if (recorded != null && options.containsKey(recorded.earliest())) {
      return Optional.of(recorded.earliest());
    }
    List<String> timed =
        options.values().stream()
            .filter(option -> option.waitTime().compareTo(Step.DURABLE_WAIT_MAX) < 0)
            .map(Step::name)
            .toList();
    return timed.size() == 1 ? Optional.of(timed.getFirst()) : Optional.empty();
  }

  private byte[] encode(Winner winner) {
    Codec<?> codec = option(winner.name()).codec();
    byte[] value =
        codec == Codec.string()
            ? JSON_TEXT.encode(Codec.string().decode(winner.encodedValue()))
            : winner.encodedValue();
    String body = codec == Codec.nothing() ? "null" : new String(value, ISO_8859_1);
    return ("{\"" + winner.name() + "\":" + body + "}").getBytes(ISO_8859_1);
  }

  private Winner decode(byte[] bytes) {
    Matcher stored = STORED.matcher(new String(bytes, ISO_8859_1));
    if (!stored.matches()) {
      throw new IllegalArgumentException(
          "no option is named (expected: {\"option\": value} with one of " + signals() + ")");
    }
    Step<?, ?> option = option(stored.group(1));
    Codec<?> codec = option.codec();
    if (codec == Codec.nothing() && stored.group(2).strip().equals("null")) {
      return new Winner(option, new byte[0]);
    }
    byte[] body = stored.group(2).getBytes(ISO_8859_1);
    byte[] value = codec == Codec.string() ? Codec.string().encode(JSON_TEXT.decode(body)) : body;
    codec.decode(value); // Rejects a value that later steps could not read.
    return new Winner(option, value);
  }

  private Step<?, ?> option(String option) {
    Step<?, ?> found = options.get(option);
    if (found == null) {
      throw new IllegalArgumentException(
          "option: %.80s (expected: one of %s)".formatted(option, options.keySet()));
    }
    return found;
  }
}
