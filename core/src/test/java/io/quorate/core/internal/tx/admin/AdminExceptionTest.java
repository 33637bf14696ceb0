package io.quorate.core.internal.tx.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.OverloadedException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The status codes that the operator's front ends share. */
final class AdminExceptionTest {
  private static int status(Throwable failure) {
    return AdminException.of(failure).status();
  }

  @Test
  void a_request_that_may_succeed_later_returns_503() {
    assertThat(status(new OverloadedException(new TxId("a"), 1))).isEqualTo(503);
    assertThat(status(new CoordinatorStoppedException("closed", null))).isEqualTo(503);
    assertThat(status(new LogUnavailableException("down"))).isEqualTo(503);
    assertThat(status(new IndeterminateException("lost", new IOException()))).isEqualTo(503);
  }

  @Test
  void mistakes_of_the_operator_differ_from_unexpected_failures() {
    assertThat(status(new IllegalArgumentException())).isEqualTo(400);
    assertThat(status(AdminException.unknown(new TxId("a")))).isEqualTo(404);
    assertThat(status(new RequestRefusedException("ended"))).isEqualTo(409);
    assertThat(status(new NoClassDefFoundError())).isEqualTo(500);
  }
}
