package io.quorate.gateway.internal.json;

/** A message exceeds the size limit. */
public final class MessageTooLargeException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param bytesMax the limit
   */
  public MessageTooLargeException(int bytesMax) {
    super("a message exceeds the limit of %d bytes".formatted(bytesMax));
  }
}
