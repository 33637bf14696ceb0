package io.quorate.spring.internal.branch;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.HttpVerdicts;
import io.quorate.core.internal.tx.call.VerdictException;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.spring.internal.SingleUse;
import java.util.Map;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the call to a {@link io.quorate.spring.Branch} method, and reports the barrier's
 * decision.
 */
record BranchInterceptor(
    BranchMethods methods, Supplier<BranchRunners> runners, Supplier<Request> request)
    implements MethodInterceptor {

  /** The HTTP request that the thread is handling, if any. */
  interface Request {
    Request NONE = new Request() {};

    /** Returns the reference in the headers, which only one method may use. */
    default @Nullable BranchRef claim(String method, Object arguments) {
      return null;
    }

    /** Lets the request prepare a call before it runs, and read its result afterwards. */
    default void track(BranchCall call) {}

    /**
     * Registers the response to send if this exception leaves the handler, and returns the
     * exception.
     */
    default RuntimeException reject(RuntimeException reason, HttpVerdicts.Response response) {
      return reason;
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    try {
      AdviceOrder.noteDecision(call, null);
      return decide(call);
    } catch (Throwable thrown) {
      AdviceOrder.noteDecision(call, thrown);
      throw thrown;
    }
  }

  private @Nullable Object decide(MethodInvocation call) throws Throwable {
    BranchMethod method = methods.get(call);
    BranchRef ref = identify(call, method);
    if (ref.phase() != method.phase()) {
      String mismatch = "phase: %s (expected: %s)".formatted(ref.phase(), method.phase());
      throw request
          .get()
          .reject(
              new IllegalArgumentException(method.name() + ": " + mismatch),
              HttpVerdicts.text(400, Map.of(), mismatch));
    }
    BranchCall branch =
        new BranchCall(method, ref, runners.get().get(method.manager()), call.getArguments());
    request.get().track(branch);
    Object result = branch.runner.run(branch, call);
    if (branch.rejection != null) {
      throw reject(branch.rejection);
    }
    return result;
  }

  private RuntimeException reject(Verdict verdict) {
    RuntimeException reason =
        verdict instanceof Verdict.No(String why)
            ? new Refusal(why)
            : new VerdictException(verdict, null);
    return request.get().reject(reason, HttpVerdicts.render(verdict));
  }

  private BranchRef identify(MethodInvocation call, BranchMethod method) {
    if (method.refIndex() >= 0) {
      return (BranchRef) requireNonNull(call.getArguments()[method.refIndex()], "ref");
    }
    Attempt step = Attempt.current();
    if (step != null && !step.isHeadersOnly()) {
      SingleUse.of(step).claimBranch(step.ref(), method.name(), call.getArguments());
      return step.ref();
    }
    BranchRef ref = request.get().claim(method.name(), call.getArguments());
    if (ref == null) {
      throw new IllegalStateException(
          method.name()
              + ": called outside a distributed transaction; call it from a step or a Spring"
              + " MVC request, or give it a BranchRef parameter");
    }
    return ref;
  }
}
