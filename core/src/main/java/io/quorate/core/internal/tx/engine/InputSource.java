package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.machine.Input;
import java.time.Instant;

/**
 * Creates the input of a request at the time when it is applied. An operator's name travels beside
 * a cancellation, because the protocols of applications match the components of {@link
 * Input.Cancel}.
 */
@FunctionalInterface
public interface InputSource {
  /** Returns the input for this time. */
  Input at(Instant now);

  /** Returns the name of the operator who cancels; empty for any other request. */
  default String by() {
    return "";
  }

  /** Returns the same inputs under an operator's name, which may be empty. */
  static InputSource by(String operator, InputSource inputs) {
    return new InputSource() {
      @Override
      public Input at(Instant now) {
        return inputs.at(now);
      }

      @Override
      public String by() {
        return operator;
      }
    };
  }
}
