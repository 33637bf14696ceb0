package io.quorate.spring;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Shows a test which sagas were started, and calls participants; a bean of {@link
 * AutoConfigureSagas}.
 */
public final class SagaTester {
  private static final Epoch EPOCH = new Epoch("test", 1);

  private final Supplier<List<Start>> starts;
  private final Instant startedAt;

  /**
   * A start through {@link Sagas}.
   *
   * @param saga the name of the definition
   * @param id the id of the saga
   * @param input the object that was passed
   */
  public record Start(String saga, String id, Object input) {}

  SagaTester(Supplier<List<Start>> starts, Instant startedAt) {
    this.starts = starts;
    this.startedAt = startedAt;
  }

  /**
   * Returns the starts in this context, oldest first. They include those of an open transaction,
   * such as that of a {@code Transactional} test, until it rolls back.
   */
  public List<Start> started() {
    return starts.get();
  }

  /**
   * Calls a {@link Branch} method or an HTTP client as a step would, and returns its result or
   * throws its exception, wrapped if it is checked. A second call with the same id, step and phase
   * is a duplicate. The code runs on another thread, so it commits independently of the test's
   * transaction.
   */
  public <T> T callAsStep(String id, String step, Phase phase, Callable<T> code) {
    BranchRef ref = new BranchRef(new TxId(id), step, phase, 1, EPOCH, startedAt);
    return InMemorySagas.detached(() -> {
      try (Attempt attempt = Attempt.ofStep(ref, new Check.Unchecked())) {
        return attempt.call(code);
      } catch (Exception thrown) {
        throw new CompletionException(thrown);
      }
    });
  }

  /** Runs code without a result like {@link #callAsStep}. */
  public void runAsStep(String id, String step, Phase phase, Runnable code) {
    callAsStep(id, step, phase, Executors.callable(code));
  }
}
