package io.quorate.testkit.seed;

import io.quorate.core.internal.Require;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Property-based testing: checks a property against random input for many seeds.
 *
 * <pre>{@code
 * @Test
 * void a_queue_gives_back_what_it_was_given() {
 *   Seeds.check(1_000, random -> {
 *     List<Integer> values = …random…;
 *     assertThat(throughQueue(values)).isEqualTo(values);
 *   });
 * }
 * }</pre>
 *
 * <p>The seeds are always 1, 2, 3 and so on, so that builds are reproducible. A failure reports its
 * seed, and {@code -Dquorate.seed=S} runs only that seed. {@code -Dquorate.seeds=N} runs the first
 * N seeds instead of the number that the test specifies, for example in a nightly build.
 */
public final class Seeds {

  /** The system property that selects a single seed to run. */
  public static final String SEED_PROPERTY = "quorate.seed";

  /** The system property that overrides the number of seeds for every property. */
  public static final String SEEDS_PROPERTY = "quorate.seeds";

  /** The maximum number of attempts to shrink a failing list of events. */
  private static final int SHRINKS_MAX = 2_000;

  private Seeds() {}

  /** A property that must hold for every seed. */
  @FunctionalInterface
  public interface Property {
    /** Checks the property for input drawn from {@code random}, and throws if it does not hold. */
    void check(SeededRandom random) throws Exception;
  }

  /** A property that must hold for every list of events. */
  @FunctionalInterface
  public interface EventsProperty<T> {
    /** Checks the property for these events, and throws if it does not hold. */
    void check(List<T> events) throws Exception;
  }

  /**
   * Checks {@code property} once for each seed from 1 to {@code seeds}.
   *
   * @param seeds the number of seeds, at least 1
   * @throws AssertionError for the first seed that fails, with the property's exception as its
   *     cause
   */
  public static void check(int seeds, Property property) {
    for (long seed : seeds(seeds)) {
      Throwable thrown = thrownBy(() -> property.check(new SeededRandom(seed)));
      if (thrown != null) {
        throw new AssertionError(failure(seed, thrown), thrown);
      }
    }
  }

  /**
   * Checks {@code property} for one generated list of events per seed. A failing list is shrunk by
   * removing events for as long as it still fails.
   *
   * @param seeds the number of seeds, at least 1
   * @param generator generates the events for a seed
   * @param property must behave identically for identical events
   * @throws AssertionError for the first seed that fails, with the shrunk list of events; the cause
   *     is the exception thrown for that list
   */
  public static <T> void checkEvents(
      int seeds, Function<SeededRandom, List<T>> generator, EventsProperty<T> property) {
    for (long seed : seeds(seeds)) {
      List<T> events = List.copyOf(generator.apply(new SeededRandom(seed)));
      Throwable thrown = thrownBy(() -> property.check(events));
      if (thrown != null) {
        List<T> left = shrink(events, property);
        Throwable shortest = thrownBy(() -> property.check(left));
        throw new AssertionError(
            failure(seed, shortest == null ? thrown : shortest) + listed(events, left),
            shortest == null ? thrown : shortest);
      }
    }
  }

  private static long[] seeds(int asked) {
    Require.atLeast("seeds", asked, 1);
    Long only = Long.getLong(SEED_PROPERTY);
    if (only != null) {
      return new long[] {only};
    }
    long[] seeds = new long[Integer.getInteger(SEEDS_PROPERTY, asked)];
    for (int i = 0; i < seeds.length; i++) {
      seeds[i] = 1L + i;
    }
    return seeds;
  }

  private static String failure(long seed, Throwable thrown) {
    return String.format(
        Locale.ROOT, "seed %d: %s%nreplay: -D%s=%d", seed, thrown, SEED_PROPERTY, seed);
  }

  private static String listed(List<?> events, List<?> left) {
    StringBuilder text = new StringBuilder();
    text.append("%n%d of %d events are needed:".formatted(left.size(), events.size()));
    for (Object event : left) {
      text.append(System.lineSeparator()).append("  ").append(event);
    }
    return text.toString();
  }

  /**
   * Removes progressively smaller chunks of events, in a simplified form of delta debugging
   * (ddmin).
   */
  private static <T> List<T> shrink(List<T> events, EventsProperty<T> property) {
    List<T> left = events;
    int tries = 0;
    for (int chunk = Math.max(1, left.size() / 2); ; chunk = chunk / 2) {
      int at = 0;
      while (at < left.size() && tries < SHRINKS_MAX) {
        List<T> shorter = new ArrayList<>(left.subList(0, at));
        shorter.addAll(left.subList(Math.min(left.size(), at + chunk), left.size()));
        tries++;
        if (thrownBy(() -> property.check(List.copyOf(shorter))) != null) {
          left = shorter;
        } else {
          at += chunk;
        }
      }
      if (chunk <= 1 || tries >= SHRINKS_MAX) {
        return List.copyOf(left);
      }
    }
  }

  private interface Attempt {
    void run() throws Exception;
  }

  private static @Nullable Throwable thrownBy(Attempt attempt) {
    try {
      attempt.run();
      return null;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return interrupted;
    } catch (Exception | AssertionError failed) {
      return failed;
    }
  }
}
