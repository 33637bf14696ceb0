package io.quorate.twopc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Splits SQL into statements and tokens, in one pass. Words are in lower case, a literal or quoted
 * name keeps its opening quote, and comments are dropped.
 */
final class SqlLexer {
  private final String sql;
  private final SqlDialect dialect;
  private int at;

  private SqlLexer(String sql, SqlDialect dialect) {
    this.sql = sql;
    this.dialect = dialect;
  }

  /** Returns the tokens of each non-empty statement. */
  static List<List<String>> statements(String sql, SqlDialect dialect) {
    SqlLexer lexer = new SqlLexer(sql, dialect);
    List<List<String>> statements = new ArrayList<>(1);
    List<String> tokens = new ArrayList<>();
    boolean isInBody = false;
    String before = "";
    for (String token = lexer.next(); token != null; before = token, token = lexer.next()) {
      // In a BEGIN ATOMIC function body, semicolons do not end the statement and END does not
      // commit.
      if (token.equals("atomic") && before.equals("begin") && tokens.getFirst().equals("create")) {
        isInBody = true;
      } else if (token.equals("end") && (before.equals(";") || before.equals("atomic"))) {
        isInBody = false;
      }
      if (!token.equals(";") || isInBody) {
        tokens.add(token);
      } else if (!tokens.isEmpty()) {
        statements.add(tokens);
        tokens = new ArrayList<>();
      }
    }
    if (!tokens.isEmpty()) {
      statements.add(tokens);
    }
    return statements;
  }

  private @Nullable String next() {
    while (at < sql.length()) {
      char c = sql.charAt(at);
      if (c <= ' ' || Character.isSpaceChar(c)) {
        at++;
      } else if (Character.isLetterOrDigit(c) || c == '_') {
        return word();
      } else if (c == '\'' || c == '"' || c == '`') {
        return quoted(dialect == SqlDialect.MYSQL && c != '`');
      } else if (c == '$' && (dialect == SqlDialect.POSTGRESQL || dialect == SqlDialect.H2)) {
        return dollarQuoted();
      } else if (!skipsComment(c)) {
        at++;
        return String.valueOf(c);
      }
    }
    return null;
  }

  private boolean isInWord(int index) {
    return index < sql.length()
        && (Character.isLetterOrDigit(sql.charAt(index)) || sql.charAt(index) == '_');
  }

  private String word() {
    int from = at;
    while (isInWord(at) || sql.startsWith("$", at)) {
      at++;
    }
    String word = sql.substring(from, at).toLowerCase(Locale.ROOT);
    return dialect == SqlDialect.POSTGRESQL && word.equals("e") && sql.startsWith("'", at)
        ? quoted(true)
        : word;
  }

  private String quoted(boolean hasEscapes) {
    int from = at;
    char quote = sql.charAt(at++);
    while (at < sql.length()) {
      char c = sql.charAt(at++);
      if ((c == '\\' && hasEscapes)
          || (c == quote && at < sql.length() && sql.charAt(at) == quote)) {
        at++;
      } else if (c == quote) {
        return sql.substring(from, at - 1);
      }
    }
    return sql.substring(from);
  }

  private String dollarQuoted() {
    int end = at + 1;
    while (isInWord(end)) {
      end++;
    }
    if (!sql.startsWith("$", end)) {
      at = end;
      return "?";
    }
    String tag = sql.substring(at, end + 1);
    int close = sql.indexOf(tag, end + 1);
    at = close < 0 ? sql.length() : close + tag.length();
    return "'" + sql.substring(end + 1, close < 0 ? at : close);
  }

  private boolean skipsComment(char c) {
    if (sql.startsWith("--", at)
        || (dialect == SqlDialect.MYSQL && c == '#')
        || (dialect == SqlDialect.H2 && sql.startsWith("//", at))) {
      while (at < sql.length() && sql.charAt(at) != '\n' && sql.charAt(at) != '\r') {
        at++;
      }
      return true;
    }
    if (!sql.startsWith("/*", at)) {
      return false;
    }
    if (dialect == SqlDialect.MYSQL && sql.startsWith("/*!", at)) {
      at += 3; // MySQL executes the content of this comment, so skip only the version number.
      while (at < sql.length() && Character.isDigit(sql.charAt(at))) {
        at++;
      }
      return true;
    }
    boolean nests = dialect != SqlDialect.MYSQL && dialect != SqlDialect.ORACLE;
    at += 2;
    for (int depth = 1; depth > 0 && at < sql.length(); at++) {
      if (sql.startsWith("*/", at)) {
        depth--;
        at++;
      } else if (nests && sql.startsWith("/*", at)) {
        depth++;
        at++;
      }
    }
    return true;
  }
}
