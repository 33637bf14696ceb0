package io.quorate.spring.internal.branch;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.spring.Branch;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.MethodMatchers;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;

/** Arranges a proxy's advice so that the barrier commits exactly when the method has returned. */
final class AdviceOrder {
  static final Pointcut BRANCHES = new AnnotationMatchingPointcut(null, Branch.class, true);

  /** An attribute of the invocation: what the method threw, or {@code true} if it returned. */
  private static final String METHOD_OUTCOME = AdviceOrder.class.getName();

  private static final Set<String> VALIDATION_FAILURES =
      Set.of(
          "jakarta.validation.ConstraintViolationException",
          "org.springframework.validation.method.MethodValidationException");

  private static final String DECISION = METHOD_OUTCOME + ".decision";
  private static final String FORCED_FAILURE = METHOD_OUTCOME + ".instead";
  private static final Advisor INNERMOST = forBranches(AdviceOrder::recordMethodOutcome);

  private AdviceOrder() {}

  static int indexOfBarrier(Advised proxy) {
    Advisor[] all = proxy.getAdvisors();
    return IntStream.range(0, all.length)
        .filter(i -> all[i].getAdvice() instanceof BranchInterceptor)
        .findFirst()
        .orElse(-1);
  }

  /**
   * Moves transaction advice inside the barrier for {@link Branch} methods, and checks the advice
   * there.
   */
  static void arrange(Advised proxy, BranchMethods methods) {
    int barrier = indexOfBarrier(proxy);
    for (Advisor outer : Arrays.copyOf(proxy.getAdvisors(), barrier)) {
      if (outer instanceof PointcutAdvisor advisor
          && outer.getAdvice() instanceof TransactionInterceptor) {
        proxy.replaceAdvisor(
            outer, narrowed(advisor, MethodMatchers.negate(BRANCHES.getMethodMatcher())));
        proxy.addAdvisor(barrier + 1, narrowed(advisor, BRANCHES.getMethodMatcher()));
      }
    }
    proxy.addAdvisor(barrier + 1, forBranches(call -> requireReturned(call, methods)));
    proxy.addAdvisor(INNERMOST);
    proxy.addAdvisor(0, forBranches(AdviceOrder::requireDecided));
  }

  /** Notes what the barrier has thrown, or that it has not, for {@link #requireDecided}. */
  static void noteDecision(MethodInvocation call, @Nullable Throwable thrown) {
    ((ProxyMethodInvocation) call).setUserAttribute(DECISION, thrown == null ? true : thrown);
  }

  /**
   * Rethrows a failure that an aspect outside the barrier has swallowed. A step that calls the
   * method directly has no HTTP response to check, and would otherwise count as successful.
   */
  private static @Nullable Object requireDecided(MethodInvocation call) throws Throwable {
    Object result = call.proceed();
    return Attempt.current() == null ? result : rethrowIfSwallowed(call, DECISION, result);
  }

  static boolean isArranged(Object bean) {
    return bean instanceof Advised proxy && proxy.indexOf(INNERMOST) >= 0;
  }

  /**
   * Begins an attempt.
   *
   * @param failure if not {@code null}, it is thrown instead of running the method, after all
   *     aspects have been entered
   */
  static void begin(MethodInvocation call, @Nullable Exception failure) {
    ((ProxyMethodInvocation) call).setUserAttribute(METHOD_OUTCOME, null);
    ((ProxyMethodInvocation) call).setUserAttribute(FORCED_FAILURE, failure);
  }

  private static Advisor narrowed(PointcutAdvisor advisor, MethodMatcher methods) {
    return new DefaultPointcutAdvisor(
        new ComposablePointcut(advisor.getPointcut()).intersection(methods), advisor.getAdvice());
  }

  private static Advisor forBranches(MethodInterceptor advice) {
    return new DefaultPointcutAdvisor(BRANCHES, advice);
  }

  /**
   * Rethrows a failure that an aspect inside the barrier has turned into a return value, so that
   * the method's partial work is rolled back instead of committed.
   */
  private static @Nullable Object requireReturned(MethodInvocation call, BranchMethods methods)
      throws Throwable {
    ProxyMethodInvocation invocation = (ProxyMethodInvocation) call;
    Object result;
    try {
      result = call.proceed();
    } catch (RuntimeException thrown) {
      boolean isInvalid =
          invocation.getUserAttribute(METHOD_OUTCOME) == null
              && VALIDATION_FAILURES.contains(thrown.getClass().getName());
      throw isInvalid && methods.get(call).phase() == Phase.TRY
          ? new Refusal("invalid request: " + thrown.getMessage())
          : thrown;
    }
    return rethrowIfSwallowed(call, METHOD_OUTCOME, result);
  }

  private static @Nullable Object rethrowIfSwallowed(
      MethodInvocation call, String attribute, @Nullable Object result) throws Throwable {
    return switch (((ProxyMethodInvocation) call).getUserAttribute(attribute)) {
      case Throwable swallowed -> throw swallowed;
      case null ->
          throw new IllegalStateException(
              ClassUtils.getQualifiedMethodName(call.getMethod())
                  + ": skipped by an aspect; an aspect around a @Branch must call the method or"
                  + " throw");
      default -> result;
    };
  }

  private static @Nullable Object recordMethodOutcome(MethodInvocation call) throws Throwable {
    ProxyMethodInvocation invocation = (ProxyMethodInvocation) call;
    Object ending = true;
    try {
      if (invocation.getUserAttribute(FORCED_FAILURE) instanceof Throwable failure) {
        throw failure;
      }
      return call.proceed();
    } catch (Throwable thrown) {
      ending = thrown;
      // Make further invocations within this barrier transaction fail too. Otherwise a retry
      // aspect could succeed, and commit the partial work of the failed attempt as well.
      invocation.setUserAttribute(FORCED_FAILURE, thrown);
      throw thrown;
    } finally {
      invocation.setUserAttribute(METHOD_OUTCOME, ending);
    }
  }
}
