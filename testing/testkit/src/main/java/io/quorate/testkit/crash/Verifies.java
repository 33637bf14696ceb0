package io.quorate.testkit.crash;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the invariants that a test verifies, or whose violation it shows to be detected, for
 * example {@code @Verifies("INV-tx-C")}. The documentation uses it to list the tests of each
 * invariant.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Verifies {

  /** Returns the IDs of the invariants, as listed by {@link Invariants#all}. */
  String[] value();
}
