package io.quorate.spring;

import static io.quorate.spring.Applications.address;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.remote.TxHeaders;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A participant under both transaction managers, called over HTTP. */
@ParameterizedClass
@ValueSource(strings = {Applications.JDBC, Applications.JPA})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class BranchTest {
  record Receipt(String account, List<Integer> balances) {}

  /** Debits first and checks afterwards. With JPA, the change is still unflushed by then. */
  static class Accounts {
    final AtomicInteger commits = new AtomicInteger();
    private final JdbcClient sql;
    private final @Nullable EntityManager jpa;

    Accounts(JdbcClient sql, ObjectProvider<EntityManagerFactory> factory) {
      this.sql = sql;
      var available = factory.getIfAvailable();
      this.jpa =
          available == null
              ? null
              : SharedEntityManagerCreator.createSharedEntityManager(available);
    }

    int commits() {
      return commits.get();
    }

    @Transactional
    int add(String id, int cents) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              commits.incrementAndGet();
            }
          });
      int left;
      if (jpa == null) {
        left =
            sql.sql("update account set cents = cents + ? where id = ? returning cents")
                .params(cents, id)
                .query(Integer.class)
                .single();
      } else {
        Account account = jpa.find(Account.class, id);
        account.cents += cents;
        left = account.cents;
      }
      if (left < 0) {
        throw new Refusal("no funds");
      }
      return left;
    }

    @Branch(Phase.TRY)
    int debit(String id) {
      return add(id, -10);
    }

    @Branch(Phase.TRY)
    int debitFor(BranchRef ref, String id) {
      return add(id, -10);
    }
  }

  @RestController
  @Import(Accounts.class)
  static class Payments {
    private final Accounts accounts;

    Payments(Accounts accounts) {
      this.accounts = accounts;
    }

    @PostMapping("/hold/{id}")
    @Branch(Phase.TRY)
    @Transactional
    Receipt hold(@PathVariable String id) {
      return new Receipt(id, List.of(accounts.add(id, -10)));
    }

    @PostMapping("/release/{id}")
    @Branch(Phase.CANCEL)
    void release(@PathVariable String id) {
      accounts.add(id, 10);
    }

    @PostMapping("/confirm/{id}")
    @Branch(Phase.CONFIRM)
    void confirm(BranchRef ref) {}

    @PostMapping("/status/{status}/{id}")
    @Branch(Phase.TRY)
    ResponseEntity<Receipt> respond(@PathVariable int status, @PathVariable String id)
        throws IOException {
      Receipt receipt = new Receipt(id, List.of(accounts.add(id, -10)));
      if (status == 0) {
        throw new IOException("checked");
      }
      return ResponseEntity.status(status).header("Location", "/holds/1").body(receipt);
    }

    @PostMapping("/twice/{id}")
    int twice(@PathVariable String id) {
      return accounts.debit(id) + accounts.debit("another");
    }

    @PostMapping("/late-refusal/{id}")
    void refuseAfterwards(@PathVariable String id) {
      accounts.debit(id);
      throw new Refusal("too late");
    }

    @ExceptionHandler
    ResponseEntity<String> everything(Exception thrown) {
      return ResponseEntity.internalServerError().body(thrown.getMessage());
    }
  }

  @Parameter String manager = "";

  private final AtomicInteger ids = new AtomicInteger();
  private @Nullable Applications applications;
  private @Nullable ConfigurableApplicationContext context;
  private String id = "";

  @BeforeParameterizedClassInvocation
  void start() {
    applications = new Applications();
    context = applications.serve(Payments.class, manager);
    bean(JdbcClient.class).sql(Account.TABLE).update();
  }

  @AfterParameterizedClassInvocation
  void stop() {
    requireNonNull(applications).close();
  }

  @BeforeEach
  void openAccount() {
    id = "a" + ids.incrementAndGet();
    bean(JdbcClient.class).sql("insert into account values (?, 100)").param(id).update();
  }

  private <T> T bean(Class<T> type) {
    return requireNonNull(context).getBean(type);
  }

  private int balance() {
    return bean(JdbcClient.class)
        .sql("select cents from account where id = ?")
        .param(id)
        .query(Integer.class)
        .single();
  }

  private void setBalance(int cents) {
    bean(JdbcClient.class)
        .sql("update account set cents = ? where id = ?")
        .params(cents, id)
        .update();
  }

  private BranchRef ref(Phase phase) {
    return new BranchRef(
        new TxId(id),
        "hold",
        phase,
        1,
        new Epoch("test", 1),
        Instant.parse("2020-01-01T00:00:00Z"));
  }

  private HttpResponse<String> call(String path, Phase phase) {
    return Applications.send(
        address(requireNonNull(context)), path + "/" + id, "", TxHeaders.render(ref(phase)));
  }

  private static void assertRefused(HttpResponse<String> response, String reason) {
    assertThat(response.statusCode()).isEqualTo(409);
    assertThat(response.headers().firstValue(TxHeaders.REFUSED)).isPresent();
    assertThat(response.body()).contains(reason);
  }

  @Test
  void a_refusal_keeps_none_of_the_work_and_is_repeated_after_funds_have_arrived() {
    setBalance(5);
    int commits = bean(Accounts.class).commits();

    assertRefused(call("/hold", Phase.TRY), "no funds");
    assertThat(balance()).isEqualTo(5);
    setBalance(100);

    assertRefused(call("/hold", Phase.TRY), "no funds");
    assertThat(call("/release", Phase.CANCEL).statusCode()).isEqualTo(200);
    assertThat(balance()).isEqualTo(100);
    assertThat(bean(Accounts.class).commits()).isEqualTo(commits);
  }

  @Test
  void concurrent_duplicates_take_effect_once_and_get_the_same_response() {
    var responses =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> call("/hold", Phase.TRY).body(), Thread::startVirtualThread))
            .limit(8)
            .toList();

    assertThat(responses.stream().map(CompletableFuture::join))
        .containsOnly("{\"account\":\"%s\",\"balances\":[90]}".formatted(id));
    assertThat(balance()).isEqualTo(90);
    assertThat(call("/release", Phase.CANCEL).statusCode()).isEqualTo(200);
    assertThat(call("/release", Phase.CANCEL).statusCode()).isEqualTo(200);
    assertThat(balance()).isEqualTo(100);
  }

  @Test
  void a_cancel_before_its_try_does_nothing_and_blocks_the_try() {
    assertThat(call("/release", Phase.CANCEL).statusCode()).isEqualTo(200);

    assertRefused(call("/hold", Phase.TRY), "cancelled before it was tried");
    assertThat(call("/confirm", Phase.CONFIRM).headers().firstValue(TxHeaders.CONFLICT))
        .isPresent();
    assertThat(balance()).isEqualTo(100);
  }

  @Test
  void a_duplicate_gets_the_status_and_headers_of_the_entity() {
    HttpResponse<String> first = call("/status/201", Phase.TRY);
    HttpResponse<String> second = call("/status/201", Phase.TRY);

    assertThat(second.statusCode()).isEqualTo(201);
    assertThat(second.headers().firstValue("Location")).contains("/holds/1");
    assertThat(second.body()).isEqualTo(first.body());
    assertThat(balance()).isEqualTo(90);
  }

  @Test
  void a_checked_exception_and_an_error_status_roll_back() {
    assertThat(call("/status/0", Phase.TRY).body()).isEqualTo("checked");
    assertThat(call("/status/422", Phase.TRY).statusCode()).isEqualTo(422);
    assertRefused(call("/status/409", Phase.TRY), id);

    assertRefused(call("/status/201", Phase.TRY), id);
    assertThat(balance()).isEqualTo(100);
  }

  @Test
  void missing_headers_and_another_phase_are_bad_requests() {
    HttpResponse<String> bare =
        Applications.send(address(requireNonNull(context)), "/hold/" + id, "", Map.of());

    assertThat(bare.statusCode() + " " + bare.body()).isEqualTo("400 Tx-Id: missing");
    assertThat(call("/hold", Phase.CANCEL).body()).isEqualTo("phase: CANCEL (expected: TRY)");
    assertThat(balance()).isEqualTo(100);
  }

  @Test
  void a_second_change_for_one_step_fails_instead_of_being_skipped() {
    assertThat(call("/twice", Phase.TRY).body()).contains("make each call in a step of its own");
  }

  @Test
  void a_refusal_after_the_commit_is_not_reported_as_one() {
    assertThat(call("/late-refusal", Phase.TRY).statusCode()).isEqualTo(500);
  }

  @Test
  void a_service_method_takes_its_reference_as_an_argument_and_needs_one() {
    Accounts accounts = bean(Accounts.class);

    assertThat(accounts.debitFor(ref(Phase.TRY), id)).isEqualTo(90);
    assertThat(accounts.debitFor(ref(Phase.TRY), id)).isEqualTo(90);
    assertThatThrownBy(() -> accounts.debit(id))
        .hasMessageContaining("outside a distributed transaction");
    assertThatThrownBy(() ->
            bean(TransactionTemplate.class)
                .executeWithoutResult(status -> accounts.debitFor(ref(Phase.TRY), id)))
        .hasMessageContaining("called within a transaction");
  }

  @Test
  void a_barrier_of_its_own_never_keeps_the_work_of_a_refusal() {
    setBalance(5);
    Supplier<Verdict> execute =
        () ->
            bean(Barrier.class)
                .execute(
                    bean(DataSource.class),
                    ref(Phase.TRY),
                    connection -> new byte[bean(Accounts.class).add(id, -10)]);

    if (manager.equals(Applications.JPA)) {
      assertThatThrownBy(execute::get).hasMessageContaining("Pre-bound JDBC Connection");
    } else {
      assertThat(execute.get()).isEqualTo(new Verdict.No("no funds"));
    }
    assertThat(balance()).isEqualTo(5);
  }
}
