package io.quorate.spring;

import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.spring.internal.Databases;
import io.quorate.spring.internal.SetupException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Explains the start-up failures that the application's setup causes. */
final class SetupFailureAnalyzer implements FailureAnalyzer {
  private static final int CAUSES_MAX = 50;

  private static final Pattern OLD_LIBRARY =
      Pattern.compile("(.*); set (the version of .* dependency management)");

  private static final String CREATE_TABLES =
      """
      Set quorate.log.initialize-schema to always, or add these scripts from the quorate-core jar \
      to your migrations: META-INF/quorate/sql/log/postgresql.sql, and after it \
      postgresql-replicas.sql, postgresql-signals.sql and postgresql-search.sql. For MySQL and \
      MariaDB, add only META-INF/quorate/sql/log/mysql.sql.\
      """;

  @Override
  public @Nullable FailureAnalysis analyze(Throwable failure) {
    Throwable each = failure;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      String message = String.valueOf(each.getMessage());
      if (each instanceof SetupException setup) {
        return new FailureAnalysis(message, setup.action, each);
      }
      if (each instanceof LogUnavailableException
          && (message.contains(": missing (expected") || Databases.isMissingTable(each))) {
        return new FailureAnalysis(
            "Tables of the transaction log are missing: " + message, CREATE_TABLES, each);
      }
      Matcher old = OLD_LIBRARY.matcher(message);
      if (each instanceof IllegalStateException && each.getCause() == null && old.matches()) {
        return new FailureAnalysis(
            "A library's version is not supported. " + old.group(1),
            "Set " + old.group(2) + ".",
            each);
      }
    }
    return null;
  }
}
