package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.ListSubject;
import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.kit.SagaWorkload;
import io.quorate.benchmarks.kit.WakingSubject;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.run.SubjectSpec.Site;
import io.quorate.benchmarks.subjects.QuorateHotKey;
import io.quorate.benchmarks.subjects.QuorateList;
import io.quorate.benchmarks.subjects.QuorateWaking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The workloads of {@code bench saga} that {@code --workload} selects, each with its result file.
 */
enum SagaScenario {
  /** One saga at a time, over a list of parallel items. */
  LIST("list"),
  /** Many sagas that compete for one semantic lock. */
  HOT_KEY("hot-key"),
  /** Sagas of three request steps, whose replies reach any replica. */
  REPLY("reply"),
  /** Sagas that wait for a signal, whose sender waits for the next step. */
  CHECKOUT("checkout");

  private static final String SLOW_COMMITS =
      "PostgreSQL delays each fsync by 2 ms, as a synchronous standby would, so an append takes"
          + " about 2.5 ms. Concurrent commits share that delay, and round trips are not delayed.";

  private final String label;

  SagaScenario(String label) {
    this.label = label;
  }

  static SagaScenario parse(String label) {
    return Stream.of(values())
        .filter(each -> each.label.equals(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--workload: " + label + " (expected: list, hot-key, reply or checkout)"));
  }

  /** Returns the base name of the result file. */
  String result() {
    return "saga-" + label;
  }

  Benchmark benchmark(boolean quick) {
    return switch (this) {
      case LIST -> list();
      case HOT_KEY -> hotKey(quick ? 80 : 500);
      case REPLY ->
          waking(
              "sagas of three requests, each answered after 20 ms on a random replica",
              "Latencies omit the three waits. DBOS's workflow runs on its caller's thread, and"
                  + " each request is a step that is followed by recv.");
      case CHECKOUT ->
          waking(
              "a signal on a random replica, and the wait for the saga's next step",
              "Latencies begin with the signal, 20 ms after the saga's first step. Quorate's caller"
                  + " then calls result. DBOS's calls send and getEvent, and does not"
                  + " wait for the commit of the final status.");
    };
  }

  private Benchmark list() {
    List<SubjectSpec> subjects = new ArrayList<>();
    List<Comparison> pairs = new ArrayList<>();
    for (String parallelism : List.of("8", "64")) {
      String group = "parallelism " + parallelism + ": ";
      Map<String, String> options = Map.of(ListSubject.PARALLELISM, parallelism);
      SubjectSpec ours = SubjectSpec.ours(group + "Quorate", QuorateList.class, options);
      SubjectSpec dbos =
          SubjectSpec.peer(
              group + Catalog.DBOS_NAME,
              "dbos",
              "io.quorate.benchmarks.peers.dbos.DbosList",
              options);
      subjects.addAll(List.of(onSlowCommits(ours), onSlowCommits(dbos)));
      pairs.add(new Comparison(ours.name(), dbos.name()));
    }
    return new Benchmark(
        result(),
        "sagas over a list of 100 parallel items of 5 ms, from one caller",
        "lists",
        subjects,
        pairs,
        new Schedule(
            30, 20, List.of(Load.platform(1)), Duration.ofSeconds(20), Duration.ofMillis(300)),
        List.of(
            SLOW_COMMITS,
            "DBOS enqueues a child workflow for each item, as its documentation recommends. Its"
                + " queue limits the parallelism, and is polled every 10 ms instead of every"
                + " second, even while Quorate is measured.",
            "Each of DBOS's items is a workflow that can be managed on its own and run on any"
                + " instance. Quorate's items are steps of one saga on one replica.",
            "Commits are the writing transactions of the whole server during a list, including"
                + " those of the warm-up and the heartbeats of waiting subjects."));
  }

  private Benchmark waking(String title, String difference) {
    List<SubjectSpec> subjects = new ArrayList<>();
    List<Comparison> pairs = new ArrayList<>();
    for (Site site : List.of(Site.DISTANT, Site.LOCAL)) {
      for (int replicas : List.of(3, 1)) {
        String group = replicas == 1 ? "1 replica: " : replicas + " replicas: ";
        Map<String, String> options =
            Map.of(WakingSubject.JOB, name(), SagaWorkload.REPLICAS, String.valueOf(replicas));
        SubjectSpec ours =
            SubjectSpec.ours(group + "Quorate", QuorateWaking.class, options).onPostgres().at(site);
        SubjectSpec dbos =
            SubjectSpec.peer(
                    group + Catalog.DBOS_NAME,
                    "dbos",
                    "io.quorate.benchmarks.peers.dbos.DbosWaking",
                    options)
                .onPostgres()
                .at(site);
        subjects.addAll(List.of(ours, dbos));
        pairs.add(new Comparison(ours.name(), dbos.name(), Benchmark.Figure.P50));
      }
    }
    List<Load> loads = List.of(Load.platform(1), Load.platform(16));
    return new Benchmark(
        result(),
        title,
        "sagas",
        subjects,
        pairs,
        new Schedule(30, 30, loads, Duration.ofSeconds(40), Duration.ofMillis(200)),
        List.of(
            difference,
            "Replicas and DBOS instances share one JVM, and each has its own connection pool. DBOS"
                + " wakes its workflows through LISTEN and NOTIFY.",
            "Commits are the writing transactions of the whole server during the measured turns."));
  }

  private Benchmark hotKey(int orders) {
    return new Benchmark(
        result(),
        "sagas that hold one semantic lock for 100 ms, at 90 % of its capacity",
        "orders",
        List.of(hotKey("1 replica", 1, orders), hotKey("3 replicas", 3, orders)),
        List.of(),
        List.of(
            SLOW_COMMITS,
            "The subjects run one after the other, so that they do not delay each other. They"
                + " receive"
                + " the same %d random arrivals, scaled to 90 %% of the rate at which each has"
                    .formatted(orders)
                + " completed orders in a row.",
            "Latencies are those of the completed orders. An order is refused after waiting 5 s"
                + " for the lock."));
  }

  private static SubjectSpec hotKey(String group, int replicas, int orders) {
    return onSlowCommits(
        SubjectSpec.ours(
            group + ": Quorate",
            QuorateHotKey.class,
            Map.of(
                SagaWorkload.REPLICAS,
                String.valueOf(replicas),
                QuorateHotKey.ORDERS,
                String.valueOf(orders))));
  }

  private static SubjectSpec onSlowCommits(SubjectSpec subject) {
    return subject.onPostgres().at(Site.SLOW_COMMITS);
  }
}
