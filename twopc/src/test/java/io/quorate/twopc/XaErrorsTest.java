package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how XA error codes are interpreted when recovery commits or rolls back a branch. */
class XaErrorsTest {
  private static final BranchId ID = new BranchId(new TxId("bank.1.1"), "a");

  private final ScriptedXaResource resource = new ScriptedXaResource();

  /**
   * {@code prepared} is whether the resource lists the branch. The codes are 0 for success, -3 for
   * XAER_RMERR, -4 for XAER_NOTA, 6 for XA_HEURRB, 7 for XA_HEURCOM and 100 for XA_RBROLLBACK.
   */
  @ParameterizedTest
  @CsvSource({
    "commit,   0,   false, 1, Ok,       ''",
    "commit,   -4,  true,  1, Unknown,  still prepared: XAER_NOTA",
    "commit,   -4,  true,  9, Unknown,  still prepared: XAER_NOTA",
    "commit,   -4,  false, 1, Unknown,  looked at once more: XAER_NOTA",
    "commit,   -4,  false, 2, Ok,       ''",
    "commit,   100, false, 2, Conflict, it was rolled back: XA error 100",
    "commit,   6,   true,  1, Conflict, it has rolled back by itself",
    "commit,   7,   true,  1, Ok,       ''",
    "rollback, 0,   false, 1, Ok,       ''",
    "rollback, -4,  false, 1, Ok,       ''",
    "rollback, -3,  true,  1, Unknown,  still prepared: XAER_RMERR",
    "rollback, 7,   true,  1, Conflict, it has committed by itself",
  })
  void the_verdict_depends_on_the_error_code_and_on_whether_the_branch_is_still_prepared(
      String end, int code, boolean prepared, int attempt, String verdict, String text)
      throws XAException {
    if (prepared) {
      resource.prepared.add(ID.xid());
    }
    if (code != 0) {
      resource.fails(end, code);
    }
    Verdict actual = XaErrors.finish(resource, ID, end.equals("commit"), attempt);
    assertThat(actual.getClass().getSimpleName()).isEqualTo(verdict);
    assertThat(actual.toString()).contains(text);
  }

  @Test
  void a_failure_to_list_prepared_branches_propagates() {
    resource.fails("commit", XAException.XAER_RMFAIL).fails("recover", XAException.XAER_RMFAIL);
    assertThatThrownBy(() -> XaErrors.finish(resource, ID, true, 2))
        .isInstanceOf(XAException.class);
  }

  @Test
  void a_failure_of_forget_is_ignored() throws XAException {
    resource.fails("commit", XAException.XA_HEURCOM).fails("forget", XAException.XAER_RMERR);
    assertThat(XaErrors.finish(resource, ID, true, 1)).isInstanceOf(Verdict.Ok.class);
  }
}
