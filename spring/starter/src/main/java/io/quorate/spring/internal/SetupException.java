package io.quorate.spring.internal;

import org.jspecify.annotations.Nullable;

/** A mistake in the application's setup, with the action that corrects it. */
public final class SetupException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Returns the corrective action that the failure analyzer shows. */
  public final String action;

  public SetupException(String description, String action, @Nullable Throwable cause) {
    super(description, cause);
    this.action = action;
  }
}
