package io.quorate.testkit.log;

import io.quorate.testsupport.Scaled;
import org.junit.jupiter.api.Tag;

/** The transaction log contract, with its full number of contended appends only in the long run. */
@Tag("scaled")
public abstract class ScaledLogContract extends TransactionLogContract {
  @Override
  public int contendedAppends() {
    return Scaled.count(2_000, super.contendedAppends());
  }
}
