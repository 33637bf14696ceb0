package io.quorate.core.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an entry point that is not API: a class with a {@code main} method, or one that a {@code
 * ServiceLoader} loads. It stays outside {@code internal} because it uses its package's private
 * parts. All other implementation types go into {@code internal} packages.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Internal {}
