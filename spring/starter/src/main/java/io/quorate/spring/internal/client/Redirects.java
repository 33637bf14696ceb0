package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.NativeDetector;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps the clients that Spring Boot builds from following redirects within steps. An interceptor
 * sees only the last response, so a login page would pass for the participant's result.
 *
 * <p>Redirects are a setting of the whole client. Each client therefore gets a copy with the same
 * settings but without redirects and retries, which is built when a step first needs it. The types
 * of these settings differ between Spring Boot 3 and 4, so they are changed by reflection.
 *
 * <p>The copy has separate cookies. Reads still follow redirects, except with {@code RestClient} in
 * a step that is neither guarded nor external.
 */
final class Redirects {
  private Redirects() {}

  /**
   * Wraps a builder of request factories or connectors.
   *
   * @param combine returns a client that chooses between the original client and its copy for steps
   */
  static Object wrap(
      Class<?> builderType, Object builder, BiFunction<Object, Supplier<Object>, Object> combine) {
    return Proxy.newProxyInstance(
        builderType.getClassLoader(),
        new Class<?>[] {builderType},
        (proxy, method, arguments) -> {
          if (!method.getName().equals("build")) {
            Object result = ReflectionUtils.invokeMethod(method, builder, arguments);
            return builderType.isInstance(result)
                ? wrap(builderType, requireNonNull(result), combine)
                : result;
          }
          if (method.getParameterCount() == 0) {
            return InvocationHandler.invokeDefault(proxy, method);
          }
          Object settings =
              arguments[0] == null
                  ? invoke(find(method.getParameterTypes()[0], "defaults"), null)
                  : arguments[0];
          return combine.apply(
              invoke(method, builder, settings),
              SingletonSupplier.of(
                  () -> invoke(method, withoutRetries(builder), withoutRedirects(settings))));
        });
  }

  static Object combineFactories(Object original, Supplier<Object> forSteps) {
    return switching(
        (ClientHttpRequestFactory) original,
        () -> ServiceCall.factory(original, forSteps),
        forSteps);
  }

  /**
   * Returns a factory that asks {@code choice} for each request. Where possible it has the class of
   * the original, because applications cast it to set timeouts, which the copy then gets too.
   */
  static ClientHttpRequestFactory switching(
      ClientHttpRequestFactory original,
      Supplier<ClientHttpRequestFactory> choice,
      @Nullable Supplier<Object> forSteps) {
    Class<?> type = ClassUtils.getUserClass(original);
    int modifiers =
        type.getModifiers()
            | ClassUtils.getMethod(type, "createRequest", URI.class, HttpMethod.class)
                .getModifiers();
    if (Modifier.isFinal(modifiers) || NativeDetector.inNativeImage()) {
      return (url, method) -> choice.get().createRequest(url, method);
    }
    ProxyFactory proxy = new ProxyFactory();
    proxy.setTarget(original);
    proxy.setProxyTargetClass(true);
    proxy.addAdvice(
        (MethodBeforeAdvice)
            (method, arguments, target) -> {
              if (forSteps != null && method.getName().startsWith("set")) {
                ReflectionUtils.invokeMethod(method, forSteps.get(), arguments);
              }
            });
    proxy.addAdvice(
        (MethodInterceptor)
            call ->
                call.getMethod().getName().equals("createRequest")
                        && call.getArguments()[0] instanceof URI url
                        && call.getArguments()[1] instanceof HttpMethod method
                    ? choice.get().createRequest(url, method)
                    : call.proceed());
    return (ClientHttpRequestFactory) proxy.getProxy(type.getClassLoader());
  }

  /** Turns off Apache HttpClient's own retries, which would repeat a change unseen. */
  private static Object withoutRetries(Object builder) {
    if (!builder.getClass().getSimpleName().startsWith("HttpComponents")) {
      return builder;
    }
    Consumer<Object> disable =
        client -> invoke(find(client.getClass(), "disableAutomaticRetries"), client);
    return invoke(find(builder.getClass(), "withHttpClientCustomizer"), builder, disable);
  }

  private static Object withoutRedirects(Object settings) {
    Method with = find(settings.getClass(), "withRedirects");
    return invoke(
        with,
        settings,
        Stream.of(with.getParameterTypes()[0].getEnumConstants())
            .filter(value -> value.toString().equals("DONT_FOLLOW"))
            .toArray());
  }

  private static Method find(Class<?> type, String name) {
    return Stream.of(type.getMethods())
        .filter(method -> method.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  static Object invoke(Method method, @Nullable Object target, Object... arguments) {
    return requireNonNull(ReflectionUtils.invokeMethod(method, target, arguments));
  }
}
