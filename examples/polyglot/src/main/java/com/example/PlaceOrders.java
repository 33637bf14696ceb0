package com.example;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.etcd.EtcdNode;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Places two orders. The first succeeds; Rust refuses the second, which is then compensated. */
public final class PlaceOrders {
  private static final int QUANTITY = 2;

  private final SagaCoordinator coordinator;
  private final SagaDefinition<Integer> saga;
  private final Tracer tracer;
  private final List<Service> services;

  private PlaceOrders(
      SagaCoordinator coordinator,
      SagaDefinition<Integer> saga,
      Tracer tracer,
      List<Service> services) {
    this.coordinator = coordinator;
    this.saga = saga;
    this.tracer = tracer;
    this.services = services;
  }

  public static void main(String[] args) throws Exception {
    // Covers what try-with-resources cannot: a signal, and a build or a start that timed out.
    Runnable killChildren =
        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(killChildren));
    try {
      startServices(Programs.java(), Programs.go(), Programs.rust());
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private static void startServices(List<String> inJava, List<String> inGo, List<String> inRust)
      throws Exception {
    try (var etcd = EtcdNode.temporary();
        var registry = Registry.connect(EtcdAddress.of(etcd.endpoint()));
        var go = new Service("go", inGo, "0", "10", etcd.endpoint());
        var rust = new Service("rust", inRust, "0", "3");
        var java = new Service("java", inJava, "0", "10");
        var javaStock = HttpParticipant.builder(java.address()).build();
        var goStock = HttpParticipant.builder(discover(registry, "stock-go")).build();
        var rustStock = HttpParticipant.builder(rust.address()).build()) {
      coordinate(OrderSaga.of(javaStock, goStock, rustStock), List.of(java, go, rust));
    }
  }

  private static URI discover(Registry registry, String service) throws Exception {
    try (var view = registry.view(service)) {
      var snapshot = view.when(seen -> !seen.serving().isEmpty()).get(2, TimeUnit.MINUTES);
      Instance instance = snapshot.serving().getFirst();
      System.out.println("found in the registry: " + instance.service());
      int port = requireNonNull(instance.ports().get("http"), "the instance's http port");
      return URI.create("http://" + instance.host() + ":" + port);
    }
  }

  private static void coordinate(SagaDefinition<Integer> saga, List<Service> services)
      throws Exception {
    // This exporter discards the spans. Without a processor, the SDK would create no trace IDs.
    var discard = SimpleSpanProcessor.create(SpanExporter.composite());
    var tracers = SdkTracerProvider.builder().addSpanProcessor(discard).build();
    try (var sdk = OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
        var telemetry = TxTelemetry.of(sdk);
        var log = FileTransactionLog.open(Files.createTempDirectory("sagas"));
        var coordinator =
            SagaCoordinator.open(log, RuntimeConfig.defaults().withObserver(telemetry), saga)) {
      var shop = new PlaceOrders(coordinator, saga, sdk.getTracer("shop"), services);
      check(shop.place("order/1") instanceof Outcome.Done, "order/1 is done");
      List<String> before = shop.effects();
      check(shop.place("order/2") instanceof Outcome.Undone, "order/2 is undone");
      check(shop.effects().equals(before), "order/2 leaves the stock unchanged");
    }
  }

  private Outcome<SagaResults> place(String order) throws Exception {
    Span span = tracer.spanBuilder("place order").startSpan();
    Callable<Outcome<SagaResults>> run =
        () -> coordinator.run(saga, new TxId(order), QUANTITY, Duration.ofMinutes(5));
    Outcome<SagaResults> outcome;
    try {
      outcome = Context.current().with(span).wrap(run).call();
    } finally {
      span.end();
    }
    String result =
        switch (outcome) {
          case Outcome.Done<?> done -> "done";
          case Outcome.Undone<?> undone -> "undone: " + undone.why();
          default -> outcome.toString();
        };
    System.out.println(order + ", quantity " + QUANTITY + ": " + result);
    report(order, span.getSpanContext().getTraceId());
    return outcome;
  }

  /** Prints the calls that each service has logged for the order, and its stock. */
  private void report(String order, String traceId) throws IOException {
    List<String> inTrace = new ArrayList<>();
    for (Service service : services) {
      List<Service.Received> received = service.received(order);
      String calls = received.stream().map(Service.Received::call).collect(joining(", "));
      System.out.printf("  %-5s %-20s %s%n", service.name(), calls, service.effects());
      if (!received.isEmpty() && received.stream().allMatch(r -> r.traceId().equals(traceId))) {
        inTrace.add(service.name());
      }
    }
    System.out.println("  logged the trace ID of the order's span: " + String.join(", ", inTrace));
    check(inTrace.size() == services.size(), "every service logs the trace ID " + traceId);
  }

  private List<String> effects() throws IOException {
    List<String> effects = new ArrayList<>();
    for (Service service : services) {
      effects.add(service.effects());
    }
    return effects;
  }

  private static void check(boolean holds, String claim) {
    if (!holds) {
      throw new IllegalStateException("expected: " + claim);
    }
  }
}
