package io.quorate.sagasim.log;

/** The network between a process and the database. By default it never fails. */
public interface DatabaseLink {
  /** Runs before a statement, and throws {@code LogUnavailableException} to lose the request. */
  default void onRequest(String statement) {}

  /** Runs after a statement, and throws {@code LogUnavailableException} to lose the response. */
  default void onResponse(String statement) {}

  /** Reports that a poll or a join has compared the process's clock with the database's. */
  default void onClockChecked() {}
}
