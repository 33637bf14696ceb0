package io.quorate.compatibility;

/**
 * One kind of stored data in the compatibility tests. The <em>writer</em> is a child JVM that runs
 * {@link #write} on the jars of an earlier release. The <em>reader</em> is the test's JVM, which
 * then runs {@link #read} on the current classes and lists what it finds in a text report.
 *
 * <p>Every field gets a different value, so that a swapped or misread field changes the report.
 */
interface Store {
  /**
   * Writes the data in a child JVM, which is then halted without closing anything. It may use only
   * API that the first release with this format has.
   */
  void write(Fixture fixture) throws Exception;

  /** Opens the data, reports its fields, and continues the unfinished work. */
  void read(Fixture fixture) throws Exception;
}
