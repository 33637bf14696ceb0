package io.quorate.twopc;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A lexical analysis of the application's SQL: whether it would end the transaction, and how it
 * affects the session. Effects inside stored functions are not visible to it.
 */
final class SqlText {
  /** An effect of a statement. */
  enum Trait {
    /** Contains an explicit data modification, such as an insert, update or delete. */
    WRITES,
    /** Requests an explicit lock. */
    LOCKS,
    /** Begins with a rollback to a savepoint. */
    RECOVERS,
    /** Has a rollback to a savepoint anywhere. */
    ROLLS_BACK_PART,
    /** Takes an advisory lock of PostgreSQL that outlives the transaction. */
    SESSION_LOCK,
    /** Prepares a statement under a name. */
    PREPARES,
    /** Creates a temporary table. */
    TEMPORARY,
    /** Declares a cursor, which may outlive the transaction. */
    CURSOR,
    /** Listens to notifications. */
    LISTENS,
    /** Changes the session in a way that only a new connection undoes. */
    CHANGES_SESSION
  }

  private static final Set<String> DDL =
      words("create alter drop truncate rename grant revoke comment analyze");
  private static final Set<String> MYSQL_COMMITS =
      words("start lock unlock flush optimize repair check xa");

  /** The H2 commands that do not commit implicitly. Nearly all others do. */
  private static final Set<String> H2_COMMANDS =
      words(
          "select insert update delete merge replace with values table call explain show help"
              + " savepoint release ( { ?");

  /** The H2 settings that SET changes without an implicit commit. */
  private static final Set<String> H2_SETTINGS =
      words(
          "@ schema schema_search_path search_path catalog lock_timeout query_timeout"
              + " statement_timeout time non_keywords lazy_query_execution");

  private static final Set<String> DML = words("insert update delete merge replace truncate");
  private static final Set<String> LOCK_MODES = words("update share no key");
  private static final Pattern SETTING = Pattern.compile("[a-z_][a-z0-9_.]*");

  private record CacheEntry(String sql, SqlText text) {}

  private static final AtomicReferenceArray<@Nullable CacheEntry> CACHE =
      new AtomicReferenceArray<>(256);
  private static final int CACHED_LENGTH_MAX = 4096;

  private final SqlDialect dialect;
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private final List<String> settings = new ArrayList<>();
  private final List<String> localSettings = new ArrayList<>();
  private @Nullable String ending;

  /** Analyzes the SQL, or returns a cached analysis. */
  static SqlText of(String sql, SqlDialect dialect) {
    if (sql.length() > CACHED_LENGTH_MAX) {
      return new SqlText(sql, dialect);
    }
    int slot = Math.floorMod(sql.hashCode() + dialect.hashCode(), CACHE.length());
    CacheEntry cached = CACHE.get(slot);
    if (cached == null || cached.text.dialect != dialect || !cached.sql.equals(sql)) {
      cached = new CacheEntry(sql, new SqlText(sql, dialect));
      CACHE.set(slot, cached);
    }
    return cached.text;
  }

  SqlText(String sql, SqlDialect dialect) {
    this.dialect = dialect;
    boolean isFirst = true;
    for (List<String> tokens : SqlLexer.statements(sql, dialect)) {
      if (tokens.getFirst().equals("rollback") && tokens.contains("to")) {
        traits.add(Trait.ROLLS_BACK_PART);
        addIf(isFirst, Trait.RECOVERS);
      } else if (endsTransaction(tokens)) {
        ending = tokens.getFirst();
      }
      readCommand(tokens);
      for (int i = 0; i < tokens.size(); i++) {
        readWord(tokens, i);
      }
      isFirst = false;
    }
  }

  private static Set<String> words(String all) {
    return Set.of(all.split(" "));
  }

  private static String word(List<String> tokens, int index) {
    return index >= 0 && index < tokens.size() ? tokens.get(index) : "";
  }

  /** Returns the command that would end the transaction, or {@code null} if there is none. */
  @Nullable String ending() {
    return ending;
  }

  Set<Trait> traits() {
    return traits;
  }

  /**
   * Returns the PostgreSQL settings that are changed for the session. The names need no quoting.
   */
  List<String> settings() {
    return settings;
  }

  /** Returns the PostgreSQL settings that are changed for the transaction only. */
  List<String> localSettings() {
    return localSettings;
  }

  private boolean endsTransaction(List<String> tokens) {
    String verb = tokens.getFirst();
    String next = word(tokens, 1);
    if (verb.equals("commit") || verb.equals("rollback")) {
      // Allow SQL Server's rollback to a savepoint, ROLLBACK TRANSACTION name, which has no TO.
      return !(dialect == SqlDialect.OTHER && verb.equals("rollback") && tokens.size() > 2);
    }
    return switch (dialect) {
      case POSTGRESQL ->
          verb.equals("end")
              || verb.equals("abort")
              || (verb.equals("prepare") && next.equals("transaction"));
      case H2 ->
          !H2_COMMANDS.contains(verb)
              && !(verb.equals("set") && H2_SETTINGS.contains(next))
              && !(verb.equals("create")
                  && tokens.contains("temporary")
                  && tokens.contains("transactional"));
      case MYSQL ->
          (DDL.contains(verb) && !tokens.contains("temporary") && !next.equals("prepare"))
              || MYSQL_COMMITS.contains(verb)
              || (verb.equals("begin") && !next.equals("not"))
              || (verb.equals("set") && tokens.contains("autocommit"));
      case ORACLE -> DDL.contains(verb) && !next.equals("session");
      case OTHER -> false;
    };
  }

  private void addIf(boolean condition, Trait trait) {
    if (condition) {
      traits.add(trait);
    }
  }

  private void readCommand(List<String> tokens) {
    switch (tokens.getFirst()) {
      case "set", "reset" -> readSet(tokens);
      case "use" -> traits.add(Trait.CHANGES_SESSION);
      case "alter" -> addIf(word(tokens, 1).equals("session"), Trait.CHANGES_SESSION);
      case "prepare" -> traits.add(Trait.PREPARES);
      case "declare" -> traits.add(Trait.CURSOR);
      case "listen" -> traits.add(Trait.LISTENS);
      case "lock" -> traits.add(Trait.LOCKS);
      case "do" -> traits.addAll(Set.of(Trait.CHANGES_SESSION, Trait.SESSION_LOCK, Trait.PREPARES));
      default -> {}
    }
  }

  private void readSet(List<String> tokens) {
    if (dialect != SqlDialect.POSTGRESQL) {
      traits.add(Trait.CHANGES_SESSION);
      return;
    }
    boolean isLocal = word(tokens, 1).equals("local");
    int at = isLocal || word(tokens, 1).equals("session") ? 2 : 1;
    StringBuilder name = new StringBuilder(word(tokens, at));
    for (; word(tokens, at + 1).equals("."); at += 2) {
      name.append('.').append(word(tokens, at + 2));
    }
    switch (name.toString()) {
      case "transaction",
          "constraints",
          "transaction_isolation",
          "transaction_read_only",
          "transaction_deferrable" -> {}
      case "all", "authorization", "session", "characteristics", "xml", "names", "seed" ->
          traits.add(Trait.CHANGES_SESSION);
      case "schema" -> set("search_path", isLocal);
      case "time" -> set("timezone", isLocal);
      default -> set(name.toString(), isLocal);
    }
  }

  /**
   * Records a changed setting. Even a transaction-local role must be reverted, because that role
   * would own the prepared transaction.
   */
  private void set(String name, boolean isLocal) {
    if (isLocal && !name.equals("role")) {
      localSettings.add(name);
    } else if (SETTING.matcher(name).matches()) {
      settings.add(name);
    } else {
      traits.add(Trait.CHANGES_SESSION);
    }
  }

  private void readWord(List<String> tokens, int at) {
    String word = tokens.get(at);
    String before = word(tokens, at - 1);
    addIf(
        DML.contains(word)
            && (at == 0 || before.equals("(") || before.equals(")"))
            && !word(tokens, at + 1).equals("("),
        Trait.WRITES);
    switch (word) {
      case "for" -> addIf(LOCK_MODES.contains(word(tokens, at + 1)), Trait.LOCKS);
      case "temp", "temporary" ->
          addIf(
              word(tokens, at + 1).matches("table|view|sequence")
                  || (before.equals("into") && word(tokens, 0).equals("select")),
              Trait.TEMPORARY);
      case "get_lock" -> traits.addAll(Set.of(Trait.LOCKS, Trait.CHANGES_SESSION));
      case "@" ->
          addIf(
              (dialect == SqlDialect.MYSQL || dialect == SqlDialect.H2)
                  && !before.equals("@")
                  && !word(tokens, at + 1).equals("@"),
              Trait.CHANGES_SESSION);
      case "set_config" -> {
        String name = word(tokens, at + 2);
        boolean isLiteral = name.startsWith("'") && word(tokens, at + 3).equals(",");
        set(
            isLiteral ? name.substring(1).toLowerCase(Locale.ROOT) : "",
            lastArgument(tokens, at).equals("true"));
      }
      default -> {
        if (word.startsWith("pg_advisory_") || word.startsWith("pg_try_advisory_")) {
          traits.add(Trait.LOCKS);
          addIf(word.contains("advisory_lock"), Trait.SESSION_LOCK);
        }
      }
    }
  }

  private static String lastArgument(List<String> tokens, int function) {
    int depth = 0;
    for (int i = function + 1; i < tokens.size(); i++) {
      depth += tokens.get(i).equals("(") ? 1 : tokens.get(i).equals(")") ? -1 : 0;
      if (depth == 0) {
        return tokens.get(i - 1);
      }
    }
    return "";
  }
}
