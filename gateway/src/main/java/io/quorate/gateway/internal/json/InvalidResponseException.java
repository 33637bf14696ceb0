package io.quorate.gateway.internal.json;

/** A service's message is malformed, or has a value that JSON cannot represent. */
final class InvalidResponseException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private String path = "";

  InvalidResponseException(String value, String rule) {
    super(value + " (expected: " + rule + ")", null, false, false);
  }

  /** Prepends the name of the enclosing field to the path. */
  InvalidResponseException within(String field) {
    path = path.isEmpty() ? field : field + "." + path;
    return this;
  }

  /** Returns the path, the value and the rule. */
  String describe() {
    return (path.isEmpty() ? "" : path + ": ") + getMessage();
  }
}
