package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for waiting sagas that do not fit the definition of their version. */
final class UnloadableSagasTest {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final SagaDefinition<String> ORIGINAL = waiting(1).build();
  private static final SagaDefinition<String> CHANGED =
      waiting(1).then(STEPS.retriable("ship", (call, input) -> {})).build();

  private final UnloadableSagas search = new UnloadableSagas();
  private final FileTransactionLog log;
  private SagaCoordinator sagas;

  UnloadableSagasTest(@TempDir Path directory) throws Exception {
    log = FileTransactionLog.open(directory);
    sagas = SagaCoordinator.open(log, ORIGINAL);
  }

  @AfterEach
  void close() {
    sagas.close();
    log.close();
  }

  @Test
  void a_step_added_without_a_new_version_counts_until_the_saga_has_ended() throws Exception {
    sagas.start(ORIGINAL, new TxId("a"), "");
    sagas.start(ORIGINAL, new TxId("b"), "");
    deploy(CHANGED);
    sagas.start(CHANGED, new TxId("c"), "");

    assertThat(search.count(sagas.operator())).isEqualTo(Map.of(ORIGINAL.id(), 2L));
    sagas.operator().abandon(new TxId("a"), "on-call", "T-1");
    assertThat(search.count(sagas.operator())).isEqualTo(Map.of(ORIGINAL.id(), 1L));
  }

  @Test
  void a_rollback_strands_a_saga_behind_a_whole_batch_of_older_ones() throws Exception {
    try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int number = 0; number < UnloadableSagas.BATCH; number++) {
        TxId id = new TxId("old/" + number);
        callers.submit(() -> {
          sagas.start(ORIGINAL, id, "");
          return id;
        });
      }
    }
    deploy(CHANGED);
    sagas.start(CHANGED, new TxId("stranded"), "");
    deploy(ORIGINAL);

    assertThat(sagas.operator().unfinished(2_000)).hasSize(UnloadableSagas.BATCH + 1);
    search.count(sagas.operator());
    assertThat(search.count(sagas.operator())).isEqualTo(Map.of(ORIGINAL.id(), 1L));
  }

  @Test
  void a_migration_that_omits_a_step_counts_under_the_old_version() throws Exception {
    sagas.start(ORIGINAL, new TxId("a"), "");
    deploy(waiting(2).migrate(Migration.<String>from(1).add("wait")).build());

    assertThat(search.count(sagas.operator())).isEqualTo(Map.of(ORIGINAL.id(), 1L));
  }

  @Test
  void a_saga_that_migrates_or_whose_version_is_missing_does_not_count() throws Exception {
    sagas.start(ORIGINAL, new TxId("a"), "");
    deploy(waiting(2).migrate(Migration.<String>from(1).keep("wait")).build());
    assertThat(search.count(sagas.operator())).isEmpty();

    deploy(waiting(3).build());
    assertThat(new UnloadableSagas().count(sagas.operator())).isEmpty();
  }

  private void deploy(SagaDefinition<?> definition) throws Exception {
    sagas.close();
    sagas = SagaCoordinator.open(log, definition);
  }

  private static SagaBuilder<String> waiting(int version) {
    return SagaDefinition.named("order", version, String.class)
        .then(STEPS.sleep("wait", Duration.ofDays(1)));
  }
}
