package io.quorate.sagasoak;

import io.quorate.core.internal.cli.Usage;
import io.quorate.harness.MySql;
import io.quorate.harness.PgBouncer;
import io.quorate.harness.Picocli;
import io.quorate.harness.Release;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command {@code ./quorate soak saga}. It runs sagas on several processes while it injects
 * faults, and then audits their outcomes and effects.
 *
 * <p>Given the jars of the last release, it also performs rolling upgrades from both deployment
 * modes: equal replicas ({@code SagaCoordinator.share}), and one active coordinator with standbys
 * ({@code SagaCoordinator.join}).
 */
public final class SoakSaga {
  /**
   * The coordinators' lease. Outages must last longer than it to cause a takeover, so it is shorter
   * than the default to fit more of them into a run.
   */
  static final Duration LEASE = Duration.ofSeconds(3);

  private static final int VIOLATIONS_SHOWN = 20;

  private static final class Flags {
    @Option(names = "--seconds")
    long seconds = 60;

    @Option(names = "--seed")
    long seed = new Random().nextInt(Integer.MAX_VALUE);

    @Option(names = "--released")
    @Nullable String released;

    @Option(names = "--measure")
    boolean measure;

    @Option(names = "--database")
    String database = "postgresql";

    MySql.@Nullable Product product() {
      return switch (database) {
        case "postgresql" -> null;
        case "mysql" -> MySql.Product.MYSQL;
        case "mariadb" -> MySql.Product.MARIADB;
        default ->
            throw new IllegalArgumentException(
                "--database: " + database + " (expected: postgresql, mysql or mariadb)");
      };
    }
  }

  private SoakSaga() {}

  /** See {@code ./quorate soak --help}. */
  public static void main(String[] arguments) throws IOException {
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    System.exit(run(List.of(arguments), System.err));
  }

  /** Runs the command, and returns its exit code. */
  static int run(List<String> arguments, PrintStream err) throws IOException {
    Usage usage = new Usage("soak saga");
    if (usage.printHelpIfAsked(arguments, System.out)) {
      return 0;
    }
    Flags flags;
    Release earlier;
    try {
      flags = Picocli.parse(new Flags(), arguments);
      Picocli.within("--seconds", flags.seconds, 1, Duration.ofDays(1).toSeconds());
      if (flags.measure && arguments.size() > 1) {
        throw new IllegalArgumentException("--measure cannot be combined with other options");
      }
      if (flags.product() != null && flags.released != null) {
        throw new IllegalArgumentException(
            "--released: with --database " + flags.database + " (expected: postgresql)");
      }
      earlier =
          flags.product() != null
              ? null
              : release(
                  flags.released != null
                      ? flags.released
                      : System.getenv().getOrDefault("QUORATE_RELEASED", ""));
      if (flags.released != null && earlier == null) {
        throw new IllegalArgumentException(
            "--released: %s (expected: a folder with RELEASE/jars of one release)"
                .formatted(flags.released));
      }
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, err);
    }
    Path directory = Files.createTempDirectory("quorate-soak-");
    try {
      if (flags.measure) {
        Measurements.run(directory);
      }
      if (flags.measure || soak(directory, flags, earlier)) {
        WorkDirectory.delete(directory);
        return 0;
      }
    } catch (Exception failed) {
      err.println("quorate soak saga: " + failed);
    }
    err.println("quorate soak saga: failed; the database and the logs are in " + directory);
    return 1;
  }

  private static @Nullable Release release(String folder) {
    try {
      return folder.isEmpty() ? null : Release.in(Path.of(folder), Service.class);
    } catch (IOException | URISyntaxException | IllegalStateException none) {
      return null;
    }
  }

  private static boolean soak(Path directory, Flags flags, @Nullable Release earlier)
      throws Exception {
    System.out.printf("seed %d, %d s, lease %d s%n", flags.seed, flags.seconds, LEASE.toSeconds());
    if (flags.product() != null) {
      return runRound(
          directory, new Round(Release.current(), true, Duration.ofSeconds(flags.seconds)), flags);
    }
    System.out.println(
        PgBouncer.isInstalled()
            ? "instance " + Cluster.POOLED + " uses PgBouncer in transaction mode"
            : "PgBouncer is not installed: running without a pooler");
    List<Round> rounds = Round.plan(earlier, Duration.ofSeconds(flags.seconds), flags.seed);
    if (earlier == null) {
      System.out.println(
          "no released jars found: running without a rolling upgrade; see --released");
    } else if (rounds.size() == 1) {
      System.out.printf(
          "testing one upgrade; to upgrade from both replica and standby mode, use --seconds %d%n",
          Round.FULL.multipliedBy(2).toSeconds());
    }
    for (Round round : rounds) {
      System.out.printf(
          "starting with %s, using SagaCoordinator.%s(), for %d s%n",
          round.initial(), round.mode(), round.length().toSeconds());
      if (!runRound(Files.createDirectory(directory.resolve(round.mode())), round, flags)) {
        return false;
      }
    }
    return true;
  }

  private static boolean runRound(Path directory, Round round, Flags flags) throws Exception {
    long seed = flags.seed;
    try (Cluster cluster = new Cluster(directory, LEASE, round.shares(), flags.product());
        Connection snapshot = cluster.sql().source().getConnection()) {
      if (flags.product() == null) {
        // Like a backup, this keeps VACUUM from removing any row version that the run leaves
        // behind.
        Sql.execute(snapshot, "begin isolation level repeatable read");
        Sql.execute(snapshot, "select from effect");
      }
      cluster.startAll(round.initial());
      Faults faults = new Faults(cluster, LEASE, seed);
      if (round.upgrades()) {
        faults.planDeployments(round.initial());
      }
      Client client = new Client(cluster);
      Load load = new Load(client, seed, round.shares());
      List<String> violations = new ArrayList<>();
      try {
        try (load) {
          faults.run(round.length());
        }
        cluster.awaitAllEnded();
        if (faults.deploymentsLeft() == 0) {
          cluster.awaitAllActive();
        } else {
          System.out.printf(
              "the run was too short for the last %d deployment steps%n", faults.deploymentsLeft());
        }
        completeSagaOnEachInstance(cluster, client);
      } catch (TimeoutException stuck) {
        violations.add(String.valueOf(stuck.getMessage()));
      }
      if (flags.product() == null) {
        Sql.execute(
            snapshot, "do 'begin assert not exists (select from effect), ''snapshot lost''; end'");
      }
      return report(cluster, client, client.audit(), violations);
    }
  }

  static void completeSagaOnEachInstance(Cluster cluster, Client client) throws Exception {
    for (String name : Cluster.NAMES) {
      Await.until("instance " + name + " completes a saga", () -> completesSaga(client, name));
    }
    cluster.awaitAllEnded();
  }

  private static boolean completesSaga(Client client, String name) {
    return client
        .run(name, client.next(Order.Kind.PLAIN), Duration.ofSeconds(30))
        .equals(Optional.of(Status.DONE));
  }

  /** Prints how often one release continued, signalled or cancelled a saga of another release. */
  private static void printCrossReleaseCounts(Cluster cluster, Client client) throws SQLException {
    Map<String, Integer> counts = new TreeMap<>(client.crossReleaseRequests());
    String takeovers =
        """
        select concat('step on ', previous, ', next step on ', version)
        from (select version, lag(version) over (partition by tx order by seq) as previous
              from effect) steps
        where previous <> version
        """;
    cluster.sql().strings(takeovers).forEach(each -> counts.merge(each, 1, Integer::sum));
    if (!counts.isEmpty()) {
      System.out.println("across releases:");
      counts.forEach((description, count) -> System.out.printf("%8d  %s%n", count, description));
    }
  }

  /**
   * Adds the audit's violations to the list, prints the results, and returns whether it is empty.
   */
  static boolean report(Cluster cluster, Client client, Audit audit, List<String> violations)
      throws SQLException {
    violations.addAll(audit.violations());
    System.out.println("responses:");
    client.responses().forEach((result, count) -> System.out.printf("%8d  %s%n", count, result));
    printCrossReleaseCounts(cluster, client);
    System.out.printf(
        "%d sagas: %d done, %d undone, %d ran on several instances; %d effects%n",
        audit.logged().size(),
        Collections.frequency(audit.logged().values(), Status.DONE),
        Collections.frequency(audit.logged().values(), Status.UNDONE),
        cluster
            .sql()
            .count("(select 1 from effect group by tx having count(distinct instance) > 1) moved"),
        audit.effects().size());
    violations.stream().limit(VIOLATIONS_SHOWN).forEach(System.out::println);
    System.out.println(
        violations.isEmpty()
            ? "audit passed: every saga ended, no effect happened twice or survived an undo, no"
                + " outcome was wrong"
            : "audit failed: " + violations.size() + " violations");
    return violations.isEmpty();
  }
}
