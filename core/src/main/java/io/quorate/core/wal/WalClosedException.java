package io.quorate.core.wal;

/** Thrown when the log is used after it has been closed. The call wrote nothing. */
public final class WalClosedException extends WalException {
  private static final long serialVersionUID = 1;

  WalClosedException(String directory) {
    super(directory + ": the log is closed; open it again", null);
  }
}
