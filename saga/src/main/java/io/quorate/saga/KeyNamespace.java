package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.TxId;
import java.util.function.Function;

/** Qualifies the ids that participants see; see {@link SagaDefinition#inNamespace}. */
final class KeyNamespace {
  static final String NONE = "";
  private static final String SEPARATOR = "::";

  private KeyNamespace() {}

  static String requireValid(String namespace) {
    if (!requireNonNull(namespace, "namespace").matches("[A-Za-z0-9._-]{1,40}")) {
      throw new IllegalArgumentException(
          "namespace: \"%s\" (expected: 1 to 40 letters, digits, '.', '_' or '-')"
              .formatted(namespace));
    }
    return namespace;
  }

  /** Returns the id under which participants know a saga. */
  static TxId qualify(String namespace, TxId id) {
    if (namespace.isEmpty()) {
      return id;
    }
    int lengthMax = TxId.LENGTH_MAX - namespace.length() - SEPARATOR.length();
    if (id.value().length() > lengthMax) {
      throw new IllegalArgumentException(
          "id: %d characters (expected: <= %d in the namespace %s)"
              .formatted(id.value().length(), lengthMax, namespace));
    }
    return new TxId(namespace + SEPARATOR + id.value());
  }

  /**
   * Returns the id of the saga that participants know as {@code qualified}. The stored namespace
   * decides, because the configured one may have changed, and a plain id may contain the separator.
   */
  static TxId resolve(TxId qualified, Function<TxId, String> storedNamespace) {
    String[] parts = qualified.value().split(SEPARATOR, 2);
    if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      return qualified;
    }
    TxId id = new TxId(parts[1]);
    return storedNamespace.apply(id).equals(parts[0]) ? id : qualified;
  }
}
