package io.quorate.spring.internal.branch;

import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.spring.Branch;
import io.quorate.spring.internal.SingleUse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.http.server.RequestPath;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerExecutionChain;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.util.ServletRequestPathUtils;

/** Determines whether a request is for a {@link Branch} method. Thread-safe. */
final class BranchRoutes {
  /** How a route is related to the barrier. */
  enum Kind {
    /** The controller's method has the annotation. */
    BRANCH,
    /**
     * A modifying request from a step, whose controller is missing or depends on a bean with a
     * {@link Branch} method.
     */
    INDIRECT,
    OTHER
  }

  private final Map<Class<?>, Boolean> dependents = new ConcurrentHashMap<>();
  private final ConfigurableListableBeanFactory beans;
  private final BranchMethods methods;

  BranchRoutes(ConfigurableListableBeanFactory beans, BranchMethods methods) {
    this.beans = beans;
    this.methods = methods;
  }

  static boolean isFromStep(HttpServletRequest request) {
    return request.getHeader(TxHeaders.ID) != null;
  }

  static boolean isChangeFromStep(HttpServletRequest request) {
    return isFromStep(request) && SingleUse.isChange(request.getMethod());
  }

  /**
   * Returns whether a request may need the check. A request from a step always may, because with
   * lazy initialization its bean has not necessarily been inspected yet.
   */
  boolean mayConcern(HttpServletRequest request) {
    return !methods.isEmpty() || isFromStep(request);
  }

  Kind of(HttpServletRequest request, @Nullable Object handler) {
    if (!(handler instanceof HandlerMethod method)) {
      return Kind.OTHER;
    }
    if (method.hasMethodAnnotation(Branch.class)) {
      return Kind.BRANCH;
    }
    return isChangeFromStep(request)
            && dependents.computeIfAbsent(method.getBeanType(), this::dependsOnParticipant)
        ? Kind.INDIRECT
        : Kind.OTHER;
  }

  /** Classifies a request that a filter or an interceptor has kept from its controller. */
  Kind lookUp(HttpServletRequest request) {
    Object handler;
    try {
      handler = isFromStep(request) ? findHandler(request) : null;
    } catch (Exception wrongMethodOrType) {
      return isChangeFromStep(request) ? Kind.INDIRECT : Kind.OTHER;
    }
    return of(
        request,
        handler == null
            ? request.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE)
            : handler);
  }

  private @Nullable Object findHandler(HttpServletRequest request) throws Exception {
    var previous = (RequestPath) request.getAttribute(ServletRequestPathUtils.PATH_ATTRIBUTE);
    try {
      ServletRequestPathUtils.parseAndCache(request);
      for (var mapping : beans.getBeansOfType(RequestMappingHandlerMapping.class).values()) {
        HandlerExecutionChain chain = mapping.getHandler(request);
        if (chain != null) {
          return chain.getHandler();
        }
      }
      return null;
    } finally {
      ServletRequestPathUtils.setParsedRequestPath(previous, request);
    }
  }

  private boolean dependsOnParticipant(Class<?> controller) {
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(beans.getBeanNamesForType(controller)));
    while (!open.isEmpty()) {
      dependencies(open.pop()).stream().filter(seen::add).forEach(open::push);
    }
    return seen.stream().map(this::typeOf).anyMatch(BranchMethods::isParticipant);
  }

  /**
   * Returns the names of the beans that a bean depends on. Its fields are inspected too, because
   * Spring records no dependency for lazy injection or a provider.
   */
  private List<String> dependencies(String bean) {
    List<String> names = new ArrayList<>(List.of(beans.getDependenciesForBean(bean)));
    try {
      ReflectionUtils.doWithFields(
          typeOf(bean),
          field -> {
            ResolvableType type = ResolvableType.forField(field);
            Class<?> injected =
                (ObjectFactory.class.isAssignableFrom(field.getType()) ? type.getGeneric(0) : type)
                    .toClass();
            if (!isFramework(injected)) {
              names.addAll(List.of(beans.getBeanNamesForType(injected, true, false)));
            }
          });
      return names;
    } catch (IllegalStateException | TypeNotPresentException namesAbsentClass) {
      return names;
    }
  }

  private Class<?> typeOf(String bean) {
    Class<?> type =
        beans.containsBean(bean) ? AutoProxyUtils.determineTargetClass(beans, bean) : null;
    return type == null || isFramework(type) ? Object.class : ClassUtils.getUserClass(type);
  }

  private static boolean isFramework(Class<?> type) {
    return Stream.of("java.", "javax.", "jakarta.", "org.springframework.")
        .anyMatch(type.getName()::startsWith);
  }
}
