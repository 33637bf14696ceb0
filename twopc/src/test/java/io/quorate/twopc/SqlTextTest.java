package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the detection of SQL that would end a transaction. */
class SqlTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "COMMIT",
        " /* a /* b */ */ End",
        "-- x\nabort",
        "select 1;commit and chain",
        "select '\\'; rollback --'",
        "prepare transaction 'x'",
        "select a$b$ from t; commit; select a$b$",
        "select $1;commit",
        "create function f() returns int begin atomic select 1; end; commit"
      })
  void detects_statements_that_end_a_postgres_transaction(String sql) {
    assertThat(new SqlText(sql, SqlDialect.POSTGRESQL).ending()).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "select ';commit'",
        "select E'\\';commit'",
        "select 'it''s;commit'",
        "select 1 as \";commit\"",
        "do $x$ begin perform 1; end $x$",
        "rollback work to savepoint s",
        "select 1 -- ;commit",
        "create temp table t (a int) on commit drop",
        "create function f() returns int begin atomic select case when true then 1 end; end",
        "select 'open"
      })
  void accepts_statements_that_only_look_like_transaction_control(String sql) {
    assertThat(new SqlText(sql, SqlDialect.POSTGRESQL).ending()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "H2,truncate table t,true",
    "H2,set autocommit on,true",
    "H2,execute immediate 'commit',true",
    "H2,set schema s,false",
    "H2,(select 1),false",
    "MYSQL,begin,true",
    "MYSQL,create temporary table t,false",
    "ORACLE,drop table t,true",
    "ORACLE,begin p(); end;,false",
    "OTHER,drop table t,false"
  })
  void implicit_commits_depend_on_the_dialect(SqlDialect dialect, String sql, boolean ends) {
    assertThat(new SqlText(sql, dialect).ending() != null).isEqualTo(ends);
  }
}
