package io.quorate.resilience;

import io.grpc.Context;
import java.lang.reflect.Method;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The gRPC context, OpenTelemetry context and MDC of a calling thread, for attempts that run on
 * other threads.
 */
record CallerContext(
    Context grpc, io.opentelemetry.context.Context telemetry, @Nullable Map<String, String> mdc) {

  static CallerContext capture() {
    return new CallerContext(
        Context.current(), io.opentelemetry.context.Context.current(), MDC.getCopyOfContextMap());
  }

  /** Runs an action in this context, and then restores the thread's own. */
  void run(Runnable action) {
    Map<String, String> ownMdc = MDC.getCopyOfContextMap();
    Context ownGrpc = grpc.attach();
    try {
      setMdc(mdc);
      telemetry.wrap(action).run();
    } finally {
      setMdc(ownMdc);
      grpc.detach(ownGrpc);
    }
  }

  private static void setMdc(@Nullable Map<String, String> values) {
    if (values == null) {
      MDC.clear();
    } else {
      MDC.setContextMap(values);
    }
  }

  /** Returns whether this thread has a Spring transaction, which no other thread can join. */
  static boolean hasTransaction() {
    try {
      return Spring.IS_ACTIVE != null && (Boolean) Spring.IS_ACTIVE.invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Spring's transaction state cannot be read", e);
    }
  }

  private static final class Spring {
    static final @Nullable Method IS_ACTIVE = find();

    private static @Nullable Method find() {
      try {
        return Class.forName(
                "org.springframework.transaction.support.TransactionSynchronizationManager")
            .getMethod("isActualTransactionActive");
      } catch (ReflectiveOperationException absent) {
        return null;
      }
    }
  }
}
