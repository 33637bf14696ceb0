package io.quorate.spring;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.spring.internal.StarterHints;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Makes a bean's method a participant in sagas and TCC. The method and the {@link Barrier} run in
 * one Spring transaction, so it takes effect at most once for each step and phase.
 *
 * <pre>{@code
 * @PostMapping("/holds")
 * @Branch(Phase.TRY)
 * void hold(@RequestBody Order order) {
 *   if (!accounts.take(order)) throw new Refusal("no funds");
 * }
 * }</pre>
 *
 * <p>The call is identified by a {@link BranchRef} parameter, or else by the step that runs on the
 * thread, or else by the headers of the Spring MVC request. A duplicate returns the stored result.
 * A cancel that has nothing to undo returns {@code null}, without running the method.
 *
 * <p>Any exception rolls the transaction back, and so does a {@code ResponseEntity} other than 2xx.
 * A {@link Refusal} of a try is stored and thrown to duplicates too; Spring MVC renders it as 409.
 * If an exception handler or a synchronous filter responds with 2xx to a call that the barrier has
 * neither committed nor replayed, the response becomes 500.
 *
 * <p>If a guarded step calls the method directly, an optimistic locking failure, a deadlock or a
 * serialization failure uses no attempt during the step's retry window, unless the step refuses or
 * allows only one attempt. A lock timeout is an ordinary failure.
 *
 * <p>{@link RefuseOn} names other exceptions that count as refusals. A {@code Transactional} can
 * name another transaction manager than the primary one, whose database then holds the barrier.
 *
 * <p>The method must not commit, even through a stored procedure or a statement that commits
 * implicitly. If it commits and then fails or refuses, every later call for the step fails, until
 * an operator resolves it.
 *
 * <p>The method starts the transaction, so its caller must not have one. As with {@code
 * Transactional}, a call from within the same object bypasses the annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Reflective(StarterHints.OfBranch.class)
public @interface Branch {
  /**
   * Returns the phase that the method serves. Every action of a saga, including its pivot, is a
   * {@code TRY}, and a compensation is a {@code CANCEL}. Calls for another phase are rejected.
   */
  Phase value();
}
