package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.DtmStatements;
import io.quorate.benchmarks.subjects.PreparedByHand;
import io.quorate.benchmarks.subjects.QuorateIdle;
import io.quorate.benchmarks.subjects.QuorateTcc;
import io.quorate.benchmarks.subjects.QuorateTransfers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The transaction managers that {@code tx} measures and {@code txsafety} tests under faults. */
final class Transactions {
  private static final String ATOMIKOS = "Atomikos 6.0.0";
  private static final String BITRONIX = "Bitronix 2.1.4";
  private static final String NARAYANA = "Narayana 7.3.4";

  private static final String PEERS = "io.quorate.benchmarks.peers.";
  private static final Map<String, String> FILES = Map.of("store", "FILES");
  private static final Map<String, String> JOURNAL = Map.of("store", "JOURNAL");

  /** The options with which a peer calls its databases concurrently, named as in its manual. */
  private static final String ASYNCHRONOUS_2PC = "asynchronous2Pc";

  private static final String ASYNC_PREPARE = "asyncPrepare";

  /** Subjects with two no-op resources, which measure the coordinator's own overhead. */
  private static final List<SubjectSpec> IDLE_OURS =
      List.of(
          SubjectSpec.ours("idle: Quorate, file log", QuorateIdle.class, Map.of()),
          SubjectSpec.ours("idle: Quorate, JDBC log", QuorateIdle.class, Map.of()).onPostgres());

  private static final List<SubjectSpec> IDLE_PEERS =
      List.of(
          atomikos("idle: " + ATOMIKOS, "AtomikosIdle"),
          bitronix("idle: " + BITRONIX, "BitronixIdle"),
          narayana("idle: " + NARAYANA + ", files", "NarayanaIdle", FILES),
          narayana("idle: " + NARAYANA + ", journal", "NarayanaIdle", JOURNAL));

  /** Subjects that update one row in each of two databases. */
  private static final List<SubjectSpec> TRANSFER_OURS =
      Stream.of(QuorateTransfers.Log.values())
          .map(log -> ours("PostgreSQL: Quorate, " + log.inWords(), log).onTwoDatabases())
          .map(each -> each.name().endsWith("file log") ? each : each.optional())
          .toList();

  /** The baseline ("floor"), which prepares and commits both databases without a coordinator. */
  private static final SubjectSpec NO_COORDINATOR =
      SubjectSpec.ours("PostgreSQL: floor, prepared by hand", PreparedByHand.class, Map.of())
          .onTwoDatabases();

  private static final List<SubjectSpec> TRANSFER_PEERS = transferPeers();

  private static final SubjectSpec TCC_JDBC = tcc("JDBC log", "JDBC", "CODE");

  /** Subjects that reserve a cent in each of two databases, and then transfer it. */
  private static final List<SubjectSpec> TCC_OURS =
      List.of(
          tcc("file log", "FILE", "CODE"),
          TCC_JDBC,
          tcc("file log, steps in SQL", "FILE", "SQL").optional());

  private static final List<SubjectSpec> TCC_PEERS =
      List.of(
          SubjectSpec.ours("TCC: dtm's commits as SQL", DtmStatements.class, Map.of())
              .onTwoDatabases());

  private static final List<SubjectSpec> DISTANT_TRANSFER_OURS = distant(TRANSFER_OURS);
  private static final List<SubjectSpec> DISTANT_TRANSFER_PEERS = distant(TRANSFER_PEERS);
  private static final List<SubjectSpec> DISTANT_TCC_OURS = distant(List.of(TCC_JDBC));
  private static final List<SubjectSpec> DISTANT_TCC_PEERS = distant(TCC_PEERS);

  /** The subjects of {@code txsafety}, beginning with Quorate. */
  static final List<SubjectSpec> FAULT_SUBJECTS =
      List.of(
          ours("Quorate", QuorateTransfers.Log.FILE),
          atomikos(ATOMIKOS, "AtomikosTransfers"),
          bitronix(BITRONIX, "BitronixTransfers"),
          narayana(NARAYANA, "NarayanaTransfers", FILES));

  private static final List<String> CAVEATS =
      List.of(
          "The 'idle' subjects use no-op resources, so they measure only the coordinator"
              + " and its log. The other subjects have a PostgreSQL server for each database."
              + " Both servers share one disk, and 'serverCpu' is their sum.",
          "The baseline (floor) prepares and commits both databases sequentially without"
              + " logging the decision, so a crash can lose money.",
          "Every log is fsynced before the first commit. Narayana's journal is fsynced by a timer,"
              + " up to 500 times a second, which is its default: a single caller waits for the"
              + " timer.",
          "Quorate calls its databases in parallel. By default, Atomikos, Bitronix and Narayana"
              + " call them sequentially. With 'asynchronous2Pc', Bitronix prepares and commits in"
              + " parallel, and with 'asyncPrepare', Narayana prepares in parallel; its"
              + " 'asyncCommit' has no effect through JTA. No-op resources are always called"
              + " sequentially.",
          "Quorate's JDBC log is in the first database's server, which is accessed over a socket"
              + " and could be remote; all other logs are local files.",
          "With its log in the first database, Quorate does not prepare that database:"
              + " the local commit also records the decision. The other libraries have no"
              + " equivalent that is safe on every database; Narayana has one for application"
              + " servers, which is not measured.",
          "With 'answered early', the caller receives the commit decision as soon as all"
              + " branches are prepared and recorded in the log, before they have committed."
              + " The other libraries do not offer this.",
          "Atomikos, Bitronix and Quorate use a built-in connection pool or HikariCP;"
              + " Narayana uses Agroal, as in Quarkus. All pools have at most 64 connections"
              + " to each database.",
          "No other TCC coordinator for the JVM runs without a server or a framework, so"
              + " the benchmark replays dtm's protocol: the same 11 commits and 42 database"
              + " round trips, on narrower tables and without its HTTP calls, which favours"
              + " dtm.",
          "dtm logs to PostgreSQL, so only the ratio of Quorate's JDBC log compares equal storage.",
          "In subject names, '1 ms' puts both servers behind relays that run on the same CPUs and"
              + " delay each request by at least 1 ms. File logs remain local.",
          "Quorate's participants run application code between the statements of a step,"
              + " as dtm's do. With 'steps in SQL', the barrier row, the business change and"
              + " COMMIT are instead sent in one round trip; dtm's barrier has no equivalent.",
          "Atomikos's default limit of 50 concurrent transactions is lifted, and"
              + " Bitronix has a 50 MiB log, so that neither rejects transactions or rotates"
              + " its log under load.");

  static final Benchmark BENCHMARK =
      new Benchmark(
          "tx",
          "transactions of two participants, committed in both and durable",
          "transactions",
          Stream.of(
                  IDLE_OURS.stream().map(SubjectSpec::optional).toList(),
                  IDLE_PEERS.stream().map(SubjectSpec::optional).toList(),
                  List.of(NO_COORDINATOR.optional()),
                  TRANSFER_OURS,
                  TRANSFER_PEERS,
                  TCC_OURS,
                  TCC_PEERS,
                  DISTANT_TRANSFER_OURS,
                  DISTANT_TRANSFER_PEERS,
                  DISTANT_TCC_OURS,
                  DISTANT_TCC_PEERS)
              .flatMap(List::stream)
              .toList(),
          Stream.of(
                  comparisons(fileLog(IDLE_OURS), IDLE_PEERS),
                  comparisons(List.of(NO_COORDINATOR), TRANSFER_PEERS),
                  comparisons(fileLog(TRANSFER_OURS), TRANSFER_PEERS),
                  comparisons(TCC_OURS, TCC_PEERS),
                  comparisons(DISTANT_TRANSFER_OURS, DISTANT_TRANSFER_PEERS),
                  comparisons(DISTANT_TCC_OURS, DISTANT_TCC_PEERS))
              .flatMap(List::stream)
              .toList(),
          Schedule.of(Load.platform(1), Load.platform(16)),
          CAVEATS);

  private Transactions() {}

  /** Returns each peer with its defaults and, if it has one, in its concurrent mode. */
  private static List<SubjectSpec> transferPeers() {
    SubjectSpec bitronix = bitronix("PostgreSQL: " + BITRONIX, "BitronixTransfers");
    SubjectSpec files = narayana("PostgreSQL: " + NARAYANA + ", files", "NarayanaTransfers", FILES);
    SubjectSpec journal =
        narayana("PostgreSQL: " + NARAYANA + ", journal", "NarayanaTransfers", JOURNAL);
    return Stream.of(
            atomikos("PostgreSQL: " + ATOMIKOS, "AtomikosTransfers"),
            bitronix,
            bitronix.enabling(ASYNCHRONOUS_2PC),
            files,
            files.enabling(ASYNC_PREPARE),
            journal,
            journal.enabling(ASYNC_PREPARE))
        .map(SubjectSpec::onTwoDatabases)
        .toList();
  }

  /** Returns the subjects of a default run at 1 ms per round trip. */
  private static List<SubjectSpec> distant(List<SubjectSpec> subjects) {
    return subjects.stream()
        .filter(SubjectSpec::byDefault)
        .map(SubjectSpec::acrossNetwork)
        .toList();
  }

  private static SubjectSpec ours(String name, QuorateTransfers.Log log) {
    return SubjectSpec.ours(name, QuorateTransfers.class, Map.of(QuorateTransfers.LOG, log.name()));
  }

  private static SubjectSpec tcc(String variant, String log, String work) {
    Map<String, String> options = Map.of(QuorateTcc.LOG, log, QuorateTcc.WORK, work);
    return SubjectSpec.ours("TCC: Quorate, " + variant, QuorateTcc.class, options).onTwoDatabases();
  }

  private static SubjectSpec atomikos(String name, String className) {
    return SubjectSpec.peer(name, "atomikos", PEERS + "atomikos." + className);
  }

  private static SubjectSpec bitronix(String name, String className) {
    return SubjectSpec.peer(name, "bitronix", PEERS + "bitronix." + className);
  }

  private static SubjectSpec narayana(String name, String className, Map<String, String> store) {
    return SubjectSpec.peer(name, "narayana", PEERS + "narayana." + className, store);
  }

  /** Selects our subjects with the file log, because the XA transaction managers log to files. */
  private static List<SubjectSpec> fileLog(List<SubjectSpec> ours) {
    return ours.stream().filter(each -> each.name().contains("file log")).toList();
  }

  /** Pairs each of Quorate's subjects with each peer that does the same work. */
  private static List<Comparison> comparisons(List<SubjectSpec> ours, List<SubjectSpec> peers) {
    List<Comparison> comparisons = new ArrayList<>();
    for (SubjectSpec one : ours) {
      peers.forEach(peer -> comparisons.add(new Comparison(one.name(), peer.name())));
    }
    return comparisons;
  }
}
