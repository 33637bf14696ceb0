package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Builds random scripts whose literals, quoted names and comments look like SQL. */
class SqlTextPropertyTest {
  private static final List<String> DECOYS =
      List.of(
          ";",
          "; commit ",
          ";rollback;",
          "; delete from t",
          " for update ",
          "; set role x",
          "'",
          "\"",
          "`",
          "\\",
          "--",
          "#",
          "//",
          "/*",
          "*/",
          "$$",
          "$q$",
          "begin atomic",
          "\n",
          "é");

  /** Writes SQL by the lexical rules of one database. */
  private record Writer(SqlDialect dialect, Random random) {
    String decoy() {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(6), 0, DECOYS.size()).forEach(i -> text.append(DECOYS.get(i)));
      return text.toString();
    }

    String quoted(String quote, boolean hasEscapes) {
      String text = hasEscapes ? decoy().replace("\\", "\\\\") : decoy();
      String escape = hasEscapes && random.nextBoolean() ? "\\" : quote;
      return quote + text.replace(quote, escape + quote) + quote;
    }

    String value() {
      boolean isMySql = dialect == SqlDialect.MYSQL;
      return switch (random.nextInt(4)) {
        case 0 -> quoted("\"", isMySql);
        case 1 ->
            switch (dialect) {
              case POSTGRESQL -> "E" + quoted("'", true);
              case MYSQL -> quoted("`", false);
              default -> "1";
            };
        case 2 ->
            switch (dialect) {
              case POSTGRESQL -> "$tag$" + decoy() + "$tag$";
              case H2 -> "$$" + decoy().replace("$", "") + "$$";
              default -> "a$b$";
            };
        default -> quoted("'", isMySql);
      };
    }

    /** Returns whitespace or a comment. */
    String gap() {
      String line = decoy().replace("\n", "") + "\n";
      String block = decoy().replace("*", "");
      boolean nests = dialect != SqlDialect.MYSQL && dialect != SqlDialect.ORACLE;
      return switch (random.nextInt(6)) {
        case 0 -> " -- " + line;
        case 1 -> " /* " + block + " */ ";
        case 2 -> nests ? " /* /* " + block + " */ ; commit */ " : " /* /* " + block + " */ ";
        case 3 -> dialect == SqlDialect.MYSQL ? " #" + line : "\r\n";
        case 4 -> dialect == SqlDialect.H2 ? " //" + line : "\t";
        default -> " ";
      };
    }

    String statement(String... words) {
      StringBuilder text = new StringBuilder(gap());
      for (String word : words) {
        text.append(word).append(gap());
      }
      return text.toString();
    }

    /** Returns queries that have no effect, with these statements among them. */
    String script(String... statements) {
      List<String> all = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        all.add(statement("select", value(), ",", value()));
      }
      for (String each : statements) {
        all.add(random.nextInt(all.size() + 1), each);
      }
      return String.join(";", all);
    }
  }

  static Stream<Arguments> dialectsAndSeeds() {
    return Stream.of(SqlDialect.values())
        .flatMap(dialect -> LongStream.of(1, 2).mapToObj(seed -> Arguments.of(dialect, seed)));
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("dialectsAndSeeds")
  void literals_and_comments_have_no_effect(SqlDialect dialect, long seed) {
    var writer = new Writer(dialect, new Random(seed));
    for (int i = 0; i < 1_000; i++) {
      String sql = writer.script();
      SqlText text = SqlText.of(sql, dialect);

      assertThat(text.ending()).as(sql).isNull();
      assertThat(text.traits()).as(sql).isEmpty();
      assertThat(text.settings()).as(sql).isEmpty();
    }
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("dialectsAndSeeds")
  void literals_and_comments_hide_no_statement(SqlDialect dialect, long seed) {
    var writer = new Writer(dialect, new Random(seed));
    for (int i = 0; i < 1_000; i++) {
      String ending = List.of("commit", "COMMIT", "Rollback").get(i % 3);
      String delete = writer.statement("DELETE", "from t where a =", writer.value());
      String sql = writer.script(writer.statement(ending), delete);
      SqlText text = SqlText.of(sql, dialect);

      assertThat(text.ending()).as(sql).isEqualTo(ending.toLowerCase(Locale.ROOT));
      assertThat(text.traits()).as(sql).containsExactly(SqlText.Trait.WRITES);
    }
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("dialectsAndSeeds")
  void malformed_sql_does_not_hide_an_earlier_statement(SqlDialect dialect, long seed) {
    var writer = new Writer(dialect, new Random(seed));
    for (int i = 0; i < 1_000; i++) {
      String rest = writer.script() + writer.decoy();
      String sql = "commit;" + rest.substring(0, writer.random.nextInt(rest.length() + 1));

      assertThat(SqlText.of(sql, dialect).ending()).as(sql).isNotNull();
    }
  }
}
