package io.quorate.spring.internal.client;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.spring.internal.InsideBranch;
import java.lang.reflect.Modifier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.NativeDetector;

/**
 * Takes a step along to the threads on which Spring Cloud's circuit breakers run its calls.
 *
 * <p>That needs a {@code CircuitBreakerFactory} bean whose class is not final, and does not work in
 * a native image. On a breaker's thread, a fallback cannot hide a failed change, unless the step is
 * unchecked. Only guarded and external steps apply all their rules there.
 */
final class CircuitBreakers {
  static final String FACTORY =
      "org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory";

  private CircuitBreakers() {}

  /** Returns a factory of the same class, whose breakers propagate the step. */
  static Object adapt(Object factory) {
    if (Modifier.isFinal(factory.getClass().getModifiers()) || NativeDetector.inNativeImage()) {
      return factory;
    }
    return proxy(
        factory,
        true,
        call -> {
          Object result = call.proceed();
          return result != null && call.getMethod().getName().equals("create")
              ? adaptBreaker(result)
              : result;
        });
  }

  private static Object adaptBreaker(Object breaker) {
    return proxy(
        breaker,
        !Modifier.isFinal(breaker.getClass().getModifiers()),
        call -> {
          if (call.getMethod().getName().equals("run")
              && call.getArguments()[0] instanceof Supplier<?> code) {
            call.getArguments()[0] = InsideBranch.propagate(Attempt.propagate(code));
          }
          return call.proceed();
        });
  }

  private static Object proxy(Object target, boolean keepsClass, MethodInterceptor advice) {
    ProxyFactory proxy = new ProxyFactory(target);
    proxy.setProxyTargetClass(keepsClass);
    proxy.addAdvice(advice);
    return proxy.getProxy(target.getClass().getClassLoader());
  }
}
