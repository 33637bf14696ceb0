package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the exceptions of a {@link Branch} method that count as a {@link
 * io.quorate.core.tx.Refusal}, with their message as the reason. On a class, it applies to the
 * methods that have none of their own.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RefuseOn {
  /** Returns the types of the exceptions, which include their subclasses. */
  Class<? extends Exception>[] value();
}
