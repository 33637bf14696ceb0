package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.wal.WalConfig;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results that arrive during one append share the next, on every log. */
class SharedAppendTest {
  private static TransactionLog jdbc(DataSource database) {
    // A shared append may have more records than a batch.
    return JdbcTransactionLog.open(
        JdbcLogConfig.builder(database).createTables(true).batchRecordsMax(16).build());
  }

  @Nested
  class OnFiles extends Cases {
    @TempDir Path directory;

    @Override
    TransactionLog newLog() {
      return FileTransactionLog.open(directory.resolve("log"));
    }

    @Test
    void results_that_exceed_the_logs_own_limit_together_are_appended_singly() throws Exception {
      WalConfig small = WalConfig.defaults().recordBytesMax(4096);
      log =
          opened(
              FileTransactionLog.open(
                  directory.resolve("small"), FileLogConfig.defaults().withWal(small)));
      returnTogether(3, 3000);
      assertThat(engine.appends).containsExactly(1, 1, 2, 1, 1);
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Done.class);
    }
  }

  @Nested
  class OnH2 extends Cases {
    @Override
    TransactionLog newLog() {
      return jdbc(database);
    }
  }

  @Nested
  @Tag("integration")
  class OnPostgres extends Cases {
    @Override
    TransactionLog newLog() throws Exception {
      return jdbc(Postgres.shared().newDatabase());
    }
  }

  @Nested
  @Tag("integration")
  class OnMySql extends Cases {
    @Override
    TransactionLog newLog() throws Exception {
      return jdbc(MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase()));
    }
  }

  abstract static class Cases extends Running {
    TransactionLog log;
    ScriptedEngine engine;

    abstract TransactionLog newLog() throws Exception;

    @BeforeEach
    void openLog() throws Exception {
      log = opened(newLog());
    }

    private Step<String, Void> step(String name) {
      return steps.compensatable(name, (call, input) -> {}, (call, input) -> {});
    }

    private static SagaBuilder<String> list(Step<String, ?> item) {
      return SagaDefinition.named("order", 1, String.class)
          .forEach("line", input -> List.of(input.split(",")), item);
    }

    private static String items(int count) {
      return String.join(",", IntStream.range(0, count).mapToObj(i -> "sku" + i).toList());
    }

    private void start(SagaBuilder<String> saga, int items) throws Exception {
      engine = new ScriptedEngine(log, saga.build());
      engine.start("a", items(items));
    }

    /** Starts items 0 to 2 of six. The next two appends are those of item 0, and of 1 and 2. */
    private void startThreeOfSix() throws Exception {
      start(list(step("item").parallelism(3)), 6);
      engine.duringNextAppend(() -> engine.succeed("a:+line/1", "a:+line/2"));
    }

    void returnTogether(int items, int resultBytes) throws Exception {
      Step<String, String> item =
          steps.compensatable("item", String.class, (call, sku) -> "", (call, sku, result) -> {});
      start(list(item.parallelism(items)), items);
      Verdict large = new Verdict.Ok(item.codec().encode("x".repeat(resultBytes)));
      List<String> calls = engine.inFlight();
      engine.duringNextAppend(() -> calls.stream().skip(1).forEach(c -> engine.reply(c, large)));
      engine.reply(calls.getFirst(), large);
    }

    @Test
    void each_wave_of_a_list_takes_two_commits() throws Exception {
      start(list(step("item").parallelism(32)), 96);
      for (int wave = 0; wave < 3; wave++) {
        assertThat(engine.inFlight()).hasSize(32);
        engine.succeedTogether();
      }
      assertThat(engine.appends).containsExactly(1, 1, 31, 1, 31, 1, 31);
      assertThat(engine.started).hasSize(96).doesNotHaveDuplicates();
      assertThat(engine.history("a")).hasSize(97);
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void the_steps_of_all_of_and_their_compensations_share_commits() throws Exception {
      start(
          SagaDefinition.named("order", 1, String.class)
              .allOf(step("w"), step("x"), step("y"), step("z"))
              .then(step("pay")),
          1);
      engine.succeedTogether();
      engine.reply("a:+pay", new Verdict.No("declined"));
      assertThat(engine.inFlight()).containsExactly("a:-z", "a:-y", "a:-x", "a:-w");
      engine.succeedTogether();
      assertThat(engine.appends).containsExactly(1, 1, 3, 1, 1, 3);
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Undone.class);
    }

    @Test
    void no_call_starts_before_the_shared_append_has_returned() throws Exception {
      startThreeOfSix();
      List<String> beforeReturn = new ArrayList<>();
      engine.intercept(write -> {
        write.run();
        beforeReturn.addAll(engine.inFlight());
      });
      engine.succeed("a:+line/0");
      assertThat(beforeReturn).containsExactly("a:+line/3");
      assertThat(engine.inFlight()).containsExactly("a:+line/3", "a:+line/4", "a:+line/5");
    }

    @Test
    void a_result_that_arrives_during_a_shared_append_takes_the_next() throws Exception {
      startThreeOfSix();
      engine.duringNextAppend(() -> engine.succeed("a:+line/3"));
      engine.succeed("a:+line/0");
      assertThat(engine.appends).containsExactly(1, 1, 2, 1);
    }

    @Test
    void no_result_overtakes_a_cancellation() throws Exception {
      start(list(step("item").parallelism(3)), 6);
      engine.duringNextAppend(() -> {
        engine.succeed("a:+line/1");
        engine.cancel("a");
        engine.succeed("a:+line/2");
      });
      engine.succeed("a:+line/0");
      assertThat(engine.history("a").get(3).kind()).isEqualTo(LogRecord.Kind.DECIDE);
      assertThat(engine.started).contains("a:+line/4").doesNotContain("a:+line/5");
    }

    @Test
    void no_result_overtakes_a_refusal() throws Exception {
      start(list(step("item").parallelism(4)), 8);
      engine.duringNextAppend(() -> {
        engine.succeed("a:+line/1");
        engine.reply("a:+line/2", new Verdict.No("sold out"));
        engine.succeed("a:+line/3");
      });
      engine.succeed("a:+line/0");
      assertThat(engine.history("a").get(3).kind()).isEqualTo(LogRecord.Kind.DECIDE);
      assertThat(engine.started).contains("a:+line/5").doesNotContain("a:+line/6");
    }

    @Test
    void a_decision_has_its_own_append() throws Exception {
      start(list(step("item").parallelism(4)).deadline(Duration.ofSeconds(1)), 4);
      engine.duringNextAppend(() -> {
        engine.succeed("a:+line/1", "a:+line/2", "a:+line/3");
        engine.advance(Duration.ofSeconds(1));
      });
      engine.succeed("a:+line/0");
      assertThat(engine.appends).containsExactly(1, 1, 1, 2);
      assertThat(engine.history("a").get(2).kind()).isEqualTo(LogRecord.Kind.DECIDE);
    }

    @Test
    void a_saga_that_ends_with_a_shared_append_keeps_no_timer() throws Exception {
      start(list(step("item").parallelism(3)).deadline(Duration.ofHours(1)), 3);
      engine.succeedTogether();
      assertThat(engine.appends).containsExactly(1, 1, 2);
      assertThat(engine.isLive("a")).isFalse();
    }

    @Test
    void a_shared_append_holds_at_most_64_kib() throws Exception {
      returnTogether(8, 20_000);
      assertThat(engine.appends).containsExactly(1, 1, 3, 3, 1);
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void a_held_lock_delays_only_the_item_that_needs_it() throws Exception {
      engine = new ScriptedEngine(log, list(step("item").lock(sku -> sku).parallelism(3)).build());
      engine.start("holder", "sku4");
      engine.start("a", items(6));
      engine.duringNextAppend(() -> engine.succeed("a:+line/1", "a:+line/2"));
      engine.succeed("a:+line/0");
      assertThat(engine.inFlight()).containsExactly("holder:+line/0", "a:+line/3", "a:+line/5");
      engine.succeed("a:+line/3", "a:+line/5", "holder:+line/0", "a:+line/4");
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void an_unavailable_log_starts_no_call_and_the_recovery_repeats_the_items() throws Exception {
      startThreeOfSix();
      engine.intercept(write -> {
        throw new LogUnavailableException("injected");
      });
      engine.succeed("a:+line/0");
      assertThat(engine.inFlight()).containsExactly("a:+line/3");
      assertThat(engine.history("a")).hasSize(2);
      engine.recover("a");
      assertThat(engine.inFlight())
          .containsExactlyInAnyOrder("a:+line/1", "a:+line/2", "a:+line/3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_append_in_doubt_is_read_back_and_written_once(boolean wasWritten) throws Exception {
      startThreeOfSix();
      engine.intercept(write -> {
        if (wasWritten) {
          write.run();
        }
        throw new IndeterminateException("injected", new IOException("connection reset"));
      });
      engine.succeed("a:+line/0");
      assertThat(engine.appends).isEqualTo(wasWritten ? List.of(1, 1, 2) : List.of(1, 1, 2, 2));
      assertThat(engine.history("a")).hasSize(4);
      assertThat(engine.started).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void an_append_that_arrives_after_its_read_back_is_not_written_twice() throws Exception {
      startThreeOfSix();
      List<ScriptedEngine.Action> late = new ArrayList<>();
      engine.intercept(write -> {
        late.add(write);
        throw new IndeterminateException("injected", new IOException("timeout"));
      });
      engine.duringNextAppend(() -> late.getFirst().run());
      engine.succeed("a:+line/0");
      assertThat(engine.inFlight()).containsExactly("a:+line/3", "a:+line/4", "a:+line/5");
      engine.succeedTogether();
      assertThat(engine.started).containsOnlyOnce("a:+line/1", "a:+line/2");
      assertThat(engine.outcome("a")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void a_fenced_coordinator_writes_and_starts_nothing() throws Exception {
      startThreeOfSix();
      engine.duringNextAppend(() -> log.acquire("test", Duration.ofMinutes(1)));
      engine.succeed("a:+line/0");
      assertThat(engine.appends).containsExactly(1, 1, 2);
      assertThat(engine.history("a")).hasSize(2);
      assertThat(engine.inFlight()).containsExactly("a:+line/3");
      assertThat(engine.isRunning()).isFalse();
    }
  }
}
