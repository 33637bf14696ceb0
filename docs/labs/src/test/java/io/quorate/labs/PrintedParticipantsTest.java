package io.quorate.labs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaDefinition;
import io.quorate.tcc.BranchCall;
import io.quorate.tcc.Participant;
import io.quorate.tcc.SqlResource;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.Fault;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The participants that the book prints get late and repeated calls, with no barrier but their own.
 */
@Tag("extended")
class PrintedParticipantsTest {
  private static final Path EXAMPLES = Path.of(System.getProperty("quorate.root"), "examples");

  private boolean isConfirmed;

  @ParameterizedTest
  @ValueSource(ints = {49_00, 899_00})
  void the_saga_chapters_services(int cents) throws Exception {
    ClassLoader example = Compilation.of(EXAMPLES.resolve("saga/src/main/java/PlaceOrder.java"));
    Class<?> program = example.loadClass("PlaceOrder");
    @SuppressWarnings("unchecked")
    var saga = (SagaDefinition<Object>) call(program, "placeOrder");
    Object order = create(example.loadClass("PlaceOrder$Order"), "7", "lamp", cents);
    var printed = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      explore(
          CrashPoints.of(saga.protocol(), saga.input().encode(order)),
          () -> {
            ((Map<?, ?>) field(program, "reserved")).clear();
            ((Set<?>) field(program, "handled")).clear();
            printed.reset();
          },
          () -> {
            assertThat((List<?>) call(program, "stillReserved"))
                .hasSizeLessThanOrEqualTo(cents > 100_00 ? 0 : 1);
            assertThat(printed.toString(UTF_8).lines())
                .filteredOn(line -> line.contains("charged") || line.contains("shipped"))
                .doesNotHaveDuplicates();
          });
    } finally {
      System.setOut(console);
    }
  }

  @Test
  void the_core_chapters_stock() throws Exception {
    Class<?> program =
        Compilation.of(EXAMPLES.resolve("core-barrier/src/main/java/HoldStock.java"))
            .loadClass("HoldStock");
    var database = (JdbcDataSource) field(program, "database");
    onDatabase(database, (ref, units) -> (Verdict) call(program, "handle", ref));
  }

  @Test
  void the_tcc_chapters_stock() throws Exception {
    ClassLoader example = Compilation.of(EXAMPLES.resolve("tcc/src/main/java/ReserveTrip.java"));
    @SuppressWarnings("unchecked")
    var resource =
        (SqlResource<Integer, Integer>) create(example.loadClass("ReserveTrip$Stock"), 150);
    var database = new JdbcDataSource();
    var handler =
        Participant.named("stock", Integer.class, Integer.class)
            .sql(database, Barrier.h2(), resource)
            .handler();
    onDatabase(
        database, (ref, units) -> handler.handle(ref, Codec.of(Integer.class).encode(units)));
  }

  @Test
  void the_participant_without_the_library() throws Exception {
    ClassLoader example = Compilation.of(EXAMPLES.resolve("polyglot/java/Participant.java"));
    AtomicReference<Object> stock = new AtomicReference<>();
    sellOne(
        (ref, units) -> {
          Object phase =
              call(example.loadClass("Participant$Phase"), "valueOf", ref.phase().name());
          Object request =
              create(
                  example.loadClass("Participant$Call"),
                  "order#stock",
                  phase,
                  ref.epoch().number(),
                  units);
          return switch ((String) call(call(stock.get(), "apply", request), "receipt")) {
            case "applied", "empty" -> new Verdict.Ok(new byte[0]);
            case "refused" -> new Verdict.No("refused");
            default -> throw new IOException("rolled back");
          };
        },
        () -> stock.set(create(example.loadClass("Participant$Stock"), 10)),
        () ->
            assertThat(call(stock.get(), "effects"))
                .isEqualTo(isConfirmed ? "free=9 held=0 sold=1" : "free=10 held=0 sold=0"));
  }

  private void onDatabase(JdbcDataSource database, BranchCall<Integer> stock) throws SQLException {
    database.setURL("jdbc:h2:mem:printed");
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement()) {
      sellOne(
          stock,
          () -> {
            sql.execute(
                "drop all objects; create table stock as select 'lamp' as item, 10 as free, 0 as"
                    + " held");
            Barrier.h2().createTable(connection);
          },
          () -> {
            try (ResultSet row = sql.executeQuery("select free, held from stock")) {
              assertThat(row.next()).isTrue();
              assertThat(List.of(row.getInt(1), row.getInt(2)))
                  .containsExactly(isConfirmed ? 9 : 10, 0);
            }
          });
    }
  }

  private void sellOne(BranchCall<Integer> stock, Executable reset, Executable check) {
    Set<Phase> succeeded = new HashSet<>();
    var participant =
        Participant.named("stock", Integer.class, byte[].class)
            .calls((ref, units) -> {
              isConfirmed |= ref.phase() == Phase.CONFIRM;
              Verdict verdict = stock.perform(ref, units);
              if (verdict instanceof Verdict.Ok) {
                succeeded.add(ref.phase());
              }
              return verdict;
            });
    explore(
        CrashPoints.of(
            TccCoordinator.protocol(TccConfig.defaults(), participant),
            TccCoordinator.plan(Duration.ofMinutes(1), participant.with(1))),
        () -> {
          isConfirmed = false;
          reset.execute();
        },
        check);
    assertThat(succeeded).containsExactlyInAnyOrder(Phase.values());
  }

  private static void explore(CrashPoints transaction, Executable reset, Executable check) {
    var report =
        transaction
            .only(List.of(Fault.CRASH, Fault.REPLY_LOST, Fault.CALL_LATE, Fault.DUPLICATE))
            .faultsMax(2)
            .performingUnguarded(() -> assertDoesNotThrow(reset), () -> assertDoesNotThrow(check))
            .exhaust();
    assertThat(report.runs()).isGreaterThan(20);
  }

  // The examples are in the unnamed package, which no other package can import.

  private static Object create(Class<?> type, Object... arguments)
      throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(arguments);
  }

  private static Object field(Class<?> type, String name) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(null);
  }

  private static Object call(Object target, String name, Object... arguments)
      throws ReflectiveOperationException {
    Class<?> type = target instanceof Class<?> itself ? itself : target.getClass();
    Method method =
        type.getDeclaredMethod(
            name, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
    method.setAccessible(true);
    return method.invoke(target, arguments);
  }
}
