package io.quorate.compatibility.stored;

/**
 * The reader of one kind of stored data. It opens what a release has left in a directory or a
 * database, reports the <em>facts</em> that it finds, and continues the unfinished work.
 *
 * <p>Every field gets a different value, so that a swapped or misread field changes the facts. The
 * facts must not depend on the day on which they are read.
 */
@FunctionalInterface
public interface Store {
  /** Opens a copy of the data, reports its facts, and continues the unfinished work. */
  void read(Fixture fixture) throws Exception;

  /**
   * Writes the data in a child JVM, which is then halted without closing anything. Only a store
   * that the next release should write again needs this method.
   */
  default void write(Fixture fixture) throws Exception {
    throw new UnsupportedOperationException("this store has no writer; implement write()");
  }
}
