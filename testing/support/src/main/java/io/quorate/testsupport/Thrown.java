package io.quorate.testsupport;

import java.io.IOException;

/** The kinds of failure that a callback can throw without declaring them, as Kotlin code does. */
public enum Thrown {
  UNCHECKED,
  ERROR,
  CHECKED,
  THROWABLE;

  /** Throws a failure of this kind. The return type lets a caller write {@code throw}. */
  public RuntimeException raise() {
    return Thrown.<RuntimeException>undeclared(
        switch (this) {
          case UNCHECKED -> new IllegalStateException("injected");
          case ERROR -> new NoClassDefFoundError("injected");
          case CHECKED -> new IOException("injected");
          case THROWABLE -> new Throwable("injected");
        });
  }

  @SuppressWarnings("unchecked") // Erasure hides the type from the compiler.
  private static <T extends Throwable> RuntimeException undeclared(Throwable failure) throws T {
    throw (T) failure;
  }
}
