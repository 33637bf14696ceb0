package io.quorate.core.tx;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.quorate.core.tx.barrier.SqlChanges;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SqlChangesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "select 1",
        "create table t (id int)",
        "updated t set id = 1",
        "update t set id = 1; commit",
        "delete from t where id = 1 RETURNING id",
      })
  void anything_but_a_single_insert_update_or_delete_is_rejected(String sql) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SqlChanges.change(sql))
        .withMessageContaining("sql: \"" + sql + "\" (expected: one insert, update or delete");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t VALUES (1)",
        "\n  update t\n  set returning_customer = true",
        "delete from t -- all of it",
      })
  void a_single_insert_update_or_delete_is_accepted(String sql) {
    assertThatNoException().isThrownBy(() -> SqlChanges.change(sql));
  }

  @Test
  void or_refuse_requires_a_preceding_statement() {
    assertThatIllegalStateException().isThrownBy(() -> SqlChanges.none().orRefuse("no"));
  }
}
