package io.quorate.registry;

/**
 * Reports that etcd could not be reached, or rejected the client, so that the outcome of an attempt
 * to take a lock is unknown. The caller does not hold the lock, and may try again. The message has
 * etcd's address and the reason.
 */
public final class RegistryUnavailableException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  RegistryUnavailableException(String message) {
    super(message);
  }
}
