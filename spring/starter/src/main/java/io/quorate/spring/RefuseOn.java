package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the exceptions of a {@link Branch} method that count as a {@link
 * io.quorate.core.tx.Refusal}, with their message as the reason. If the message is null, the reason
 * is the simple name of the exception's class, so the saga's {@link
 * io.quorate.saga.StepContext#undoReason} is, for example, {@code charge refused: NoFunds}. On a
 * class, the annotation applies to the methods that have none of their own.
 *
 * <p>The saga's caller can read the reason, so name only exceptions whose message is meant for it.
 * If the message quotes the exception's cause, such as a database's error, callers get only the
 * class.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RefuseOn {
  /** Returns the types of the exceptions, which include their subclasses. */
  Class<? extends Exception>[] value();
}
