package io.quorate.benchmarks.subjects;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.benchmarks.greeting.GreetRequest;
import io.quorate.benchmarks.greeting.GreeterGrpc;
import io.quorate.benchmarks.greeting.Greeting;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.GatewayRequests.Protocol;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** What gateways need besides time for a call: to start, and memory for many or large messages. */
public final class GatewayNeeds {
  private static final int CALLS = 1_000;
  private static final int STREAMS = 1_000;

  /** Of one connection. */
  private static final int STREAMS_EACH = 50;

  private static final int LARGE_BYTES = 1 << 20;

  /** How often memory is read: what grows shows between the first and the last reading. */
  private static final int READINGS = 5;

  private static final int LARGE_MESSAGES = 400;
  private static final int STREAM_MESSAGES = 100;
  private static final int ANSWERS_SECONDS = 60;

  /** For those in Java: less than what passes through, so that nothing can be kept. */
  private static final Map<String, String> SMALL_HEAP = Map.of("JAVA_TOOL_OPTIONS", "-Xmx256m");

  /** The JVM's default, which keeps the launcher from using its class data archive. */
  private static final Map<String, String> NO_ARCHIVE = Map.of("JAVA_OPTS", "-Xshare:auto");

  /** The subjects with small messages for the gRPC service. */
  private static final List<String> PROTOCOLS =
      Stream.of(Protocol.GRPC, Protocol.JSON, Protocol.JSON_HTTP_2).map(Protocol::name).toList();

  private final Path work;
  private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

  private GatewayNeeds(Path work) {
    this.work = work;
  }

  /**
   * Adds them to a report.
   *
   * @param benchmark with variants of {@link GatewayRequests}
   * @param progress gets a line for each process
   */
  public static Report added(Report report, Benchmark benchmark, Path work, PrintStream progress)
      throws Exception {
    GatewayNeeds needs = new GatewayNeeds(work.resolve("needs"));
    List<SubjectSpec> all =
        benchmark.subjects().stream()
            .filter(each -> !report.failures().containsKey(each.name()))
            .filter(each -> PROTOCOLS.contains(each.options().get(GatewayRequests.PROTOCOL)))
            .toList();

    for (SubjectSpec each : all) {
      progress.printf("a cold start: %s%n", each.name());
      needs.start(each, "cold", Map.of());
      if (each.options().containsValue(GatewayProcess.QUORATE.name())) {
        needs.start(each, "noArchive", NO_ARCHIVE);
      }
    }
    for (SubjectSpec each : all) {
      if (each.options().containsValue(Protocol.GRPC.name())) {
        progress.printf("memory: %s%n", each.name());
        needs.fill(each);
      }
    }
    return needs.added(report, benchmark.comparisons());
  }

  private void start(SubjectSpec subject, String kind, Map<String, String> environment)
      throws Exception {
    long begun = System.nanoTime();
    try (RunningGateway gateway =
        RunningGateway.start(subject.options(), WorkDirectory.emptied(work), environment)) {
      gateway.awaitAnswer();
      note(subject, "start@" + kind, (System.nanoTime() - begun) / 1e6);
      for (int i = 0; i < CALLS; i++) {
        gateway.call("guest-" + i);
      }
      note(subject, "cpu@" + kind, gateway.cpu().toNanos() / 1e6);
    }
  }

  private void fill(SubjectSpec subject) throws Exception {
    try (RunningGateway gateway =
        RunningGateway.start(subject.options(), WorkDirectory.emptied(work), SMALL_HEAP)) {
      gateway.awaitAnswer();
      String large = "x".repeat(LARGE_BYTES);
      for (int reading = 0; reading < READINGS; reading++) {
        for (int i = 0; i < LARGE_MESSAGES; i++) {
          gateway.call(large);
        }
        note(subject, "memory@large", gateway.mebibytes());
      }
    }
    try (RunningGateway gateway =
        RunningGateway.start(subject.options(), WorkDirectory.emptied(work), SMALL_HEAP)) {
      gateway.awaitAnswer();
      GreeterGrpc.GreeterStub client = GreeterGrpc.newStub(gateway.connect());
      List<Chat> chats = new ArrayList<>();
      for (int i = 0; i < STREAMS; i++) {
        Chat chat = new Chat();
        if (i % STREAMS_EACH == STREAMS_EACH - 1) {
          client = GreeterGrpc.newStub(gateway.connect());
        }
        var unused = client.chat(chat);
        chats.add(chat);
      }
      for (int reading = 0; reading < READINGS; reading++) {
        List<CompletableFuture<Void>> rounds =
            chats.stream().map(chat -> chat.exchange(STREAM_MESSAGES)).toList();
        for (CompletableFuture<Void> round : rounds) {
          round.get(ANSWERS_SECONDS, TimeUnit.SECONDS);
        }
        note(subject, "memory@streams", gateway.mebibytes());
      }
    }
  }

  /** A stream that stays open: the next message is sent when the last one is answered. */
  private static final class Chat implements ClientResponseObserver<GreetRequest, Greeting> {
    private final CompletableFuture<ClientCallStreamObserver<GreetRequest>> requests =
        new CompletableFuture<>();

    private volatile CompletableFuture<Void> round = new CompletableFuture<>();
    private final AtomicInteger left = new AtomicInteger();

    CompletableFuture<Void> exchange(int messages) {
      round = new CompletableFuture<>();
      left.set(messages);
      send();
      return round;
    }

    private void send() {
      requests.join().onNext(GreetRequest.newBuilder().setName("guest").build());
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<GreetRequest> stream) {
      requests.complete(stream);
    }

    @Override
    public void onNext(Greeting answer) {
      if (left.decrementAndGet() == 0) {
        round.complete(null);
      } else {
        send();
      }
    }

    @Override
    public void onError(Throwable failure) {
      round.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      round.completeExceptionally(new IOException("a stream has ended (expected: open)"));
    }
  }

  private void note(SubjectSpec subject, String metric, double figure) {
    figures
        .computeIfAbsent(metric, first -> new LinkedHashMap<>())
        .computeIfAbsent(subject.name(), first -> new ArrayList<>())
        .add(figure);
  }

  private Report added(Report report, List<Comparison> comparisons) {
    List<Row> rows = new ArrayList<>(report.rows());
    List<Ratio> ratios = new ArrayList<>(report.ratios());
    figures.forEach(
        (metric, bySubject) ->
            bySubject.forEach(
                (subject, all) -> {
                  boolean isMemory = metric.startsWith("memory");
                  rows.add(Row.of(subject, metric, isMemory ? "MiB" : "ms", all));
                  if (isMemory) {
                    ratios.add(
                        Ratio.of(
                            "%s, last / first of %d readings of %s"
                                .formatted(subject, all.size(), metric),
                            List.of(all.getLast()),
                            List.of(all.getFirst())));
                  }
                }));
    Map<String, List<Double>> cold = figures.getOrDefault("cpu@cold", Map.of());
    for (Comparison each : comparisons) {
      List<Double> above = cold.get(each.subject());
      List<Double> below = cold.get(each.baseline());
      if (above != null && below != null && !below.contains(0.0)) {
        ratios.add(
            Ratio.of("%s / %s, cpu@cold".formatted(each.subject(), each.baseline()), above, below));
      }
    }
    return new Report(
        report.name(),
        report.title(),
        report.quick(),
        report.machine(),
        report.date(),
        rows,
        ratios,
        report.notEqual(),
        report.failures());
  }
}
