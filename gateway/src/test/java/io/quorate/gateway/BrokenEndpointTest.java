package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.TwoEndpoints.Fault;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One of two instances is broken, and later recovers. */
@Timeout(600)
class BrokenEndpointTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void failing_instance_is_ejected_before_the_breaker_opens_and_later_readmitted(
      boolean isGrpc, @TempDir Path files) throws Exception {
    try (TwoEndpoints route =
        new TwoEndpoints(
            files,
            isGrpc,
            "policy: 'timeout=5min, failureRate=30%, openFirst=1h, openMax=1h'",
            null,
            "")) {
      route.setFault(Fault.UNAVAILABLE);
      await()
          .until(() -> Stream.generate(route::post).limit(30).allMatch(each -> each.join() == 200));
      route.setFault(Fault.NONE);
      route.awaitSecond();
    }
  }

  static List<Arguments> faults() {
    List<Arguments> all = new ArrayList<>();
    for (boolean isGrpc : List.of(false, true)) {
      for (String settings : List.of("timeout: 4s", "policy: timeout=4s")) {
        for (Fault fault : List.of(Fault.DEAD, Fault.HANGS, Fault.UNAVAILABLE)) {
          all.add(Arguments.of(isGrpc, settings, fault));
        }
      }
    }
    return all;
  }

  /**
   * Fixed addresses and the registry run side by side, at 100 requests a second each. The faults
   * run in turn: six gateways with their clients and servers saturate two processors, and the
   * healthy instances then time out too.
   */
  @Tag("long")
  @ParameterizedTest
  @MethodSource("faults")
  void ten_seconds_after_the_fault_99_percent_succeed(
      boolean isGrpc, String settings, Fault fault, @TempDir Path files) throws Exception {
    Map<String, TwoEndpoints> routes = new LinkedHashMap<>();
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry =
            Registry.connect(
                EtcdAddress.of(etcd.endpoint()),
                RegistryConfig.defaults().ttl(Duration.ofMinutes(10)))) {
      for (boolean isListed : List.of(true, false)) {
        TwoEndpoints route =
            new TwoEndpoints(
                files, isGrpc, settings, isListed ? null : registry, etcd.endpoint().toString());
        routes.put(fault + (isListed ? ", list" : ", registry"), route);
        route.setFault(fault);
      }
      Map<String, List<CompletableFuture<Integer>>> sent = postFor22Seconds(routes);
      for (var each : routes.entrySet()) {
        long succeeded =
            requireNonNull(sent.get(each.getKey())).stream()
                .skip(1_000)
                .filter(status -> status.join() == 200)
                .count();
        System.out.printf(
            "grpc=%b, %s, %s: %d of 1200%n", isGrpc, settings, each.getKey(), succeeded);
        assertThat(succeeded).as(each.getKey()).isGreaterThanOrEqualTo(1_188);
        each.getValue().setFault(Fault.NONE);
      }
      routes.values().forEach(TwoEndpoints::awaitSecond);
    } finally {
      routes.values().forEach(TwoEndpoints::close);
    }
  }

  private static Map<String, List<CompletableFuture<Integer>>> postFor22Seconds(
      Map<String, TwoEndpoints> routes) {
    Map<String, List<CompletableFuture<Integer>>> sent = new HashMap<>();
    Runnable postToAll =
        () ->
            routes.forEach((name, route) ->
                sent.computeIfAbsent(name, none -> new ArrayList<>()).add(route.post()));
    try (ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor()) {
      for (int i = 0; i < 2_200; i++) {
        var unused = pace.schedule(postToAll, 10L * i, TimeUnit.MILLISECONDS);
      }
    }
    return sent;
  }
}
