package io.quorate.core.internal.tx;

import javax.sql.DataSource;

/** A connection pool that was copied from another, and so connects in the same way. */
public interface DerivedPool {
  /** Returns the data source that it was copied from. */
  DataSource origin();
}
