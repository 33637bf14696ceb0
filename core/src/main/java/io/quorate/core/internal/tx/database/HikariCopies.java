package io.quorate.core.internal.tx.database;

import com.zaxxer.hikari.HikariConfig;
import javax.sql.DataSource;

/** Copies an application's HikariCP pool. This class loads without HikariCP. */
public final class HikariCopies {
  private HikariCopies() {}

  /**
   * Returns whether this is a plain {@code HikariDataSource}. A subclass or wrapper may prepare
   * each connection in a way that a copy would skip.
   */
  public static boolean canCopy(DataSource pool) {
    String name = pool.getClass().getName();
    try {
      return name.equals("com.zaxxer.hikari.HikariDataSource")
          && Class.forName(name).isInstance(pool);
    } catch (ClassNotFoundException inAnotherClassLoader) {
      return false;
    }
  }

  /** Makes a pool that has not started connect like the original. */
  public static void configure(
      HikariConfig original, HikariConfig copy, String name, int size, int idleMin) {
    original.copyStateTo(copy);
    copy.setPoolName(name);
    copy.setMaximumPoolSize(size);
    copy.setMinimumIdle(idleMin);
    copy.setAutoCommit(true);
    copy.setLeakDetectionThreshold(0); // The writer keeps its connection while there is work.
  }
}
