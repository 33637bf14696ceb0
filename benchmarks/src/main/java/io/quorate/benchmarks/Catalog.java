package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.SagaWorkload;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.run.SubjectSpec.Site;
import io.quorate.benchmarks.subjects.AutocommitFloor;
import io.quorate.benchmarks.subjects.ForceEachAppend;
import io.quorate.benchmarks.subjects.ForcePerFile;
import io.quorate.benchmarks.subjects.QuorateReplicas;
import io.quorate.benchmarks.subjects.QuorateSaga;
import io.quorate.benchmarks.subjects.QuorateWal;
import io.quorate.saga.Durability;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The definitions of all side-by-side benchmarks. */
final class Catalog {
  static final String DBOS_NAME = "DBOS Transact 1.1.0-m6";

  /** The baseline for sagas. In subject names, "floor" marks a minimal hand-written baseline. */
  private static final SubjectSpec FLOOR =
      SubjectSpec.ours("floor: 4 autocommits", AutocommitFloor.class, Map.of()).onPostgres();

  private static final SubjectSpec SEATA =
      SubjectSpec.peer(
              "Seata saga engine 2.6.0", "seata", "io.quorate.benchmarks.peers.seata.SeataSaga")
          .onPostgres();
  private static final SubjectSpec DBOS = dbos("", SagaWorkload.EMPTY, 1);

  /** A Spring Boot application whose steps are {@code @Branch} methods. */
  private static final SubjectSpec BRANCH =
      SubjectSpec.peer(
              group("writes", 1) + "Quorate, @Branch",
              "starter",
              "io.quorate.benchmarks.peers.starter.BranchSaga")
          .onPostgres();

  /** The groups of subjects that write to an application's table. Each begins with its baseline. */
  private static final List<List<SubjectSpec>> WORKLOADS =
      List.of(
          busy(Stream.concat(writes(1).stream(), Stream.of(BRANCH))),
          busy(writes(8).stream()),
          busy(outbox(1).stream().map(SubjectSpec::optional)),
          busy(outbox(8).stream()),
          Stream.of(dbos(group("writes", 1), SagaWorkload.WRITES, 1), barrier(1), BRANCH)
              .map(SubjectSpec::acrossNetwork)
              .toList());

  /** A single coordinator replica on the JDBC log, opened with {@code SagaCoordinator.share}. */
  private static final SubjectSpec SHARE = share("Quorate, share", Durability.EVERY_STEP);

  /**
   * An identical copy of {@link #SHARE} in a second process. The ratio between the two should be 1,
   * so any deviation shows the measurement error.
   */
  static final SubjectSpec CONTROL = SHARE.named("Quorate, share, control");

  private static final SubjectSpec SHARE_START =
      share("Quorate, share, START_DURABLE", Durability.START_DURABLE).optional();
  private static final SubjectSpec JDBC_EVERY_STEP =
      saga("JDBC log", Durability.EVERY_STEP).onPostgres();
  private static final SubjectSpec JDBC_START =
      saga("JDBC log", Durability.START_DURABLE).onPostgres();
  private static final SubjectSpec FILE_EVERY_STEP = saga("file log", Durability.EVERY_STEP);
  private static final SubjectSpec FILE_START = saga("file log", Durability.START_DURABLE);

  private static final Benchmark SAGA =
      new Benchmark(
          "saga",
          "durable three-step sagas, with empty or writing steps, run to completion",
          "sagas",
          Stream.concat(
                  WORKLOADS.stream().flatMap(List::stream),
                  Stream.of(
                      FLOOR,
                      SEATA,
                      DBOS,
                      SHARE,
                      CONTROL,
                      SEATA.at(Site.DISTANT).optional(),
                      SHARE.at(Site.DISTANT).optional(),
                      SEATA.at(Site.MYSQL),
                      SHARE.at(Site.MYSQL),
                      SHARE_START,
                      JDBC_EVERY_STEP,
                      JDBC_START,
                      FILE_EVERY_STEP,
                      FILE_START))
              .toList(),
          Stream.concat(
                  WORKLOADS.stream().flatMap(Catalog::againstFirst),
                  Stream.of(
                      new Comparison(SHARE.name(), CONTROL.name()),
                      new Comparison(SHARE.name(), FLOOR.name()),
                      new Comparison(SHARE.name(), SEATA.name()).withCold(),
                      new Comparison(SHARE.name(), DBOS.name()),
                      new Comparison(SHARE.at(Site.DISTANT).name(), SEATA.at(Site.DISTANT).name()),
                      new Comparison(SHARE.at(Site.MYSQL).name(), SEATA.at(Site.MYSQL).name()),
                      new Comparison(SHARE.name(), JDBC_EVERY_STEP.name()),
                      new Comparison(SHARE_START.name(), SHARE.name()),
                      new Comparison(JDBC_EVERY_STEP.name(), FLOOR.name()),
                      new Comparison(JDBC_EVERY_STEP.name(), SEATA.name()),
                      new Comparison(JDBC_EVERY_STEP.name(), DBOS.name()),
                      new Comparison(JDBC_START.name(), JDBC_EVERY_STEP.name()),
                      new Comparison(FILE_START.name(), FILE_EVERY_STEP.name())))
              .toList(),
          // The ratio varies by about 25 % between turns (short measurements that alternate
          // between subjects), so a confidence interval of ±7 % needs 100 turns.
          Schedule.of()
              .with(List.of(new Load.Cold(1000), Load.platform(1), Load.platform(16)), 100),
          List.of(
              "The baseline (floor) stores only one progress row, and cannot compensate,"
                  + " recover or return results. It shows the minimum cost of four separate"
                  + " commits.",
              "Seata's engine runs without a transaction coordinator, which would add"
                  + " network calls in production. Steps are plain calls, without Spring beans or"
                  + " expressions.",
              "DBOS has no built-in compensations: the workflow's code would run them after"
                  + " a failure. Only the success path is measured, where they cost nothing.",
              "DBOS and Quorate run steps on their own threads and pass the outcome to the"
                  + " caller; the baseline and Seata run on the caller's thread.",
              "Quorate's file log stores progress on the local machine; all other subjects"
                  + " store it in a database server, which is accessed over a socket and could be"
                  + " remote.",
              "Quorate with EVERY_STEP, the baseline and DBOS fsync each step's result;"
                  + " Seata also fsyncs the start of each step. Quorate with START_DURABLE fsyncs"
                  + " only the start of a saga: steps may repeat after a crash, so participants"
                  + " must deduplicate calls by their idempotency key.",
              "Subjects that are compared use the same server, each with its own database"
                  + " and a pool of the same size. Quorate batches many sagas into one commit.",
              "In subject names, 'share' is a single replica with the JDBC log and"
                  + " EVERY_STEP, and 'control' is a second, identical process. '1 ms' is"
                  + " PostgreSQL behind a relay that runs on the same CPUs and delays each request"
                  + " by at least 1 ms.",
              "'@Branch' is a Spring Boot application with the starter's defaults, which give the"
                  + " log a second pool of 8 connections.",
              "Replicas and DBOS instances share one JVM, and each has its own connection pool.",
              "In the outbox workload, the caller notifies Quorate after the commit. DBOS"
                  + " has no such call, so its instances together poll their queue every 10 ms,"
                  + " even while Quorate is measured. Its callers do not wait for the commit of"
                  + " the final status; Quorate's do."));

  private static final SubjectSpec FSYNC_PER_APPEND =
      SubjectSpec.ours("floor: one file, an fsync each", ForceEachAppend.class, Map.of());
  private static final SubjectSpec FILE_PER_CALLER =
      SubjectSpec.ours("floor: a file per caller", ForcePerFile.class, Map.of());

  private static final SubjectSpec OURS =
      SubjectSpec.ours("Quorate WriteAheadLog", QuorateWal.class, Map.of());

  private static final Benchmark WAL =
      new Benchmark(
          "wal",
          "appends of 256 bytes, each returning once it is on disk",
          "appends",
          List.of(FSYNC_PER_APPEND, FILE_PER_CALLER, OURS),
          List.of(
              new Comparison(OURS.name(), FSYNC_PER_APPEND.name()),
              new Comparison(OURS.name(), FILE_PER_CALLER.name())),
          List.of(
              "The baselines (floor) write only the payload, without headers, checksums or"
                  + " segments, so after a crash they cannot distinguish new data from old.",
              "The baseline with a file per caller does not preserve the order of records:"
                  + " it shows the disk's throughput, but is not a recoverable log."));

  static final Benchmark MYSQL =
      new Benchmark(
          "mysql",
          "sagas of three steps, with their log in the installed MySQL",
          "sagas",
          List.of(
              SEATA.at(Site.MYSQL).named(SEATA.name()),
              JDBC_EVERY_STEP.at(Site.MYSQL).named(JDBC_EVERY_STEP.name())),
          List.of(new Comparison(JDBC_EVERY_STEP.name(), SEATA.name())),
          Schedule.of(Load.platform(1), Load.platform(64)),
          List.of(
              "Seata's engine runs without a transaction coordinator, and also fsyncs the"
                  + " beginning of each step."));

  private static final List<Benchmark> ALL =
      List.of(
          SAGA,
          WAL,
          RaftGroups.BENCHMARK,
          EtcdServers.BENCHMARK,
          Gateways.BENCHMARK,
          Transactions.BENCHMARK,
          MYSQL);

  private Catalog() {}

  /** Returns the subjects whose saga steps each insert a row, beginning with DBOS. */
  private static List<SubjectSpec> writes(int replicas) {
    String group = group("writes", replicas);
    Map<String, String> sqlChanges = new HashMap<>(SagaWorkload.WRITES.on(replicas));
    sqlChanges.put(QuorateReplicas.SQL_CHANGES, "true");
    return List.of(
        dbos(group, SagaWorkload.WRITES, replicas),
        barrier(replicas),
        replicas(group + "Quorate, SqlChanges", sqlChanges));
  }

  /**
   * Returns the subjects that start a saga within an application's transaction, beginning with
   * DBOS.
   */
  private static List<SubjectSpec> outbox(int replicas) {
    String group = group("outbox", replicas);
    return List.of(
        dbos(group, SagaWorkload.OUTBOX, replicas),
        replicas(group + "Quorate", SagaWorkload.OUTBOX.on(replicas)));
  }

  private static SubjectSpec barrier(int replicas) {
    return replicas(
        group("writes", replicas) + "Quorate, barrier", SagaWorkload.WRITES.on(replicas));
  }

  /** Returns the subjects, measured only with 16 callers. */
  private static List<SubjectSpec> busy(Stream<SubjectSpec> group) {
    return group.map(each -> each.withLoads(Load.platform(16))).toList();
  }

  private static String group(String workload, int replicas) {
    return "%s, %s %s: ".formatted(workload, replicas, replicas == 1 ? "replica" : "replicas");
  }

  private static Stream<Comparison> againstFirst(List<SubjectSpec> group) {
    return group.stream().skip(1).map(each -> new Comparison(each.name(), group.getFirst().name()));
  }

  private static SubjectSpec replicas(String name, Map<String, String> options) {
    return SubjectSpec.ours(name, QuorateReplicas.class, options).onPostgres();
  }

  private static SubjectSpec dbos(String group, SagaWorkload workload, int replicas) {
    return SubjectSpec.peer(
            group + DBOS_NAME,
            "dbos",
            "io.quorate.benchmarks.peers.dbos.DbosWorkflow",
            workload.on(replicas))
        .onPostgres();
  }

  private static SubjectSpec share(String name, Durability durability) {
    return SubjectSpec.ours(
            name,
            QuorateSaga.class,
            Map.of(QuorateSaga.DURABILITY, durability.name(), QuorateSaga.SHARE, "true"))
        .onPostgres();
  }

  private static SubjectSpec saga(String log, Durability durability) {
    return SubjectSpec.ours(
            "Quorate, %s, %s".formatted(log, durability),
            QuorateSaga.class,
            Map.of(QuorateSaga.DURABILITY, durability.name()))
        .optional();
  }

  static List<Benchmark> all() {
    return ALL;
  }

  /**
   * Returns the benchmarks with a stored result. This excludes {@code mysql}, because the published
   * MySQL results are part of the {@code saga} benchmark.
   */
  static List<Benchmark> published() {
    return ALL.stream().filter(each -> !each.equals(MYSQL)).toList();
  }

  static Optional<Benchmark> named(String name) {
    return ALL.stream().filter(benchmark -> benchmark.name().equals(name)).findFirst();
  }
}
