package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.engine.RuntimePort;
import io.quorate.core.internal.tx.host.SteppedRuntime;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Runs the production engine on the test's thread and any log. The test moves the clock, returns
 * each call's verdict, and can act during an append, while the saga's mailbox is busy.
 *
 * <p>A call is named by its saga and step, such as {@code a:+reserve}, or {@code a:-reserve} for
 * the compensation.
 */
final class ScriptedEngine {
  /** An action that may throw. */
  interface Action {
    void run() throws Throwable;
  }

  /** Runs instead of an append, which {@code write} performs. */
  interface Interceptor {
    void intercept(Action write) throws Throwable;
  }

  /** The calls in the order in which they started. */
  final List<String> started = new ArrayList<>();

  /** The number of records in each append that the engine has attempted. */
  final List<Integer> appends = new ArrayList<>();

  final Epoch epoch;

  private final SagaCoordinator sagas;
  private final ManualPort port = new ManualPort();
  private final Map<String, RuntimePort.ReplyHandler> inFlight = new LinkedHashMap<>();
  private final Queue<Interceptor> interceptors = new ArrayDeque<>();
  private final TransactionLog log;
  private final SagaDefinition<String> saga;
  private SteppedRuntime stepped;
  private Runnable whileClosing = () -> {};

  ScriptedEngine(TransactionLog log, SagaDefinition<String> saga) throws Exception {
    this.log = log;
    this.saga = saga;
    RuntimeConfig config = RuntimeConfig.defaults();
    epoch = log.acquire("test", config.lease());
    TransactionLog watched = proxy(TransactionLog.class, (self, method, all) -> onLog(method, all));
    RuntimePort held = proxy(RuntimePort.class, (self, method, all) -> onPort(method, all));
    sagas =
        SagaCoordinator.create(
            watched,
            config,
            new SagaDefinition<?>[] {saga},
            protocols -> {
              stepped = new SteppedRuntime(watched, epoch, protocols, config, held);
              return stepped.host();
            });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }

  private Object onLog(Method method, Object[] arguments) throws Throwable {
    if (!method.getName().equals("append")) {
      return method.getName().equals("now") ? port.now() : invoke(log, method, arguments);
    }
    appends.add(((List<?>) arguments[1]).size());
    Interceptor next = interceptors.isEmpty() ? Action::run : interceptors.remove();
    next.intercept(() -> invoke(log, method, arguments));
    return null;
  }

  private Object onPort(Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("quiesce")) {
      whileClosing.run();
    }
    if (!method.getName().equals("call")) {
      return invoke(port, method, arguments);
    }
    var ref = ((Call) arguments[2]).ref();
    String name = ref.tx() + (ref.phase() == Phase.TRY ? ":+" : ":-") + ref.branch();
    started.add(name);
    inFlight.put(name, (RuntimePort.ReplyHandler) arguments[4]);
    return (Runnable) () -> {};
  }

  void start(String id, String input) throws Exception {
    var unused = sagas.runAsync(saga, new TxId(id), input);
  }

  void cancel(String id) {
    var unused = sagas.cancel(new TxId(id), "changed plans");
  }

  void reply(String call, Verdict verdict) {
    assertThat(inFlight).containsKey(call);
    inFlight.remove(call).accept(verdict, true);
  }

  void succeed(String... calls) {
    for (String call : calls) {
      reply(call, new Verdict.Ok(new byte[0]));
    }
  }

  /** Lets one call succeed, and all others in flight while its result is being appended. */
  void succeedTogether() {
    List<String> calls = inFlight();
    duringNextAppend(() -> calls.stream().skip(1).forEach(this::succeed));
    succeed(calls.getFirst());
  }

  /** Replaces the next append that has no interceptor yet. */
  void intercept(Interceptor interceptor) {
    interceptors.add(interceptor);
  }

  void duringNextAppend(Action action) {
    intercept(write -> {
      action.run();
      write.run();
    });
  }

  void advance(Duration time) {
    port.advanceTo(port.now().plus(time));
  }

  /** Loads a saga that a failure has evicted. */
  void recover(String id) throws Exception {
    stepped.retryIfScheduled(new TxId(id));
  }

  /** Closes the engine, and runs an action while it waits for the calls in flight. */
  void close(Runnable action) {
    whileClosing = action;
    stepped.host().close();
  }

  boolean isLive(String id) {
    return stepped.isLive(new TxId(id));
  }

  boolean isRunning() {
    return stepped.host().active().isPresent();
  }

  List<String> inFlight() {
    return List.copyOf(inFlight.keySet());
  }

  List<LogRecord> history(String id) {
    return log.read(new TxId(id));
  }

  Outcome<SagaResults> outcome(String id) {
    return sagas.outcome(new TxId(id)).orElseThrow();
  }
}
