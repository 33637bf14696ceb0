package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Benchmark.Figure;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.BearerTokens;
import io.quorate.benchmarks.subjects.BearerTokens.Mix;
import io.quorate.benchmarks.subjects.GatewayProcess;
import io.quorate.benchmarks.subjects.GatewayRequests;
import io.quorate.benchmarks.subjects.GatewayRequests.Protocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The {@code gateway} benchmark, which compares Quorate's API gateway with other proxies. */
final class Gateways {
  private static final SubjectSpec GRPC =
      subject("gRPC: Quorate gateway", GatewayProcess.QUORATE, Protocol.GRPC);
  private static final SubjectSpec BARE =
      subject("gRPC: grpc-java, a bare proxy", GatewayProcess.GRPC_JAVA, Protocol.GRPC);
  private static final SubjectSpec NGINX =
      subject("gRPC: nginx, installed", GatewayProcess.NGINX, Protocol.GRPC);
  private static final SubjectSpec HAPROXY =
      subject("gRPC: HAProxy, installed", GatewayProcess.HAPROXY, Protocol.GRPC);
  private static final SubjectSpec JSON =
      subject("JSON: Quorate gateway", GatewayProcess.QUORATE, Protocol.JSON);
  private static final SubjectSpec JSON_HTTP_2 =
      subject("JSON: Quorate gateway, HTTP/2", GatewayProcess.QUORATE, Protocol.JSON_HTTP_2);
  private static final SubjectSpec VERTX =
      subject("JSON: Vert.x 5.2.3", GatewayProcess.VERTX, Protocol.JSON);
  private static final SubjectSpec ARMERIA =
      subject("JSON: Armeria 1.43.1", GatewayProcess.ARMERIA, Protocol.JSON);
  private static final SubjectSpec ORDER =
      subject("2 KB: Quorate gateway", GatewayProcess.QUORATE, Protocol.JSON_2_KB);
  private static final SubjectSpec ORDER_VERTX =
      subject("2 KB: Vert.x 5.2.3", GatewayProcess.VERTX, Protocol.JSON_2_KB);
  private static final SubjectSpec ORDER_ARMERIA =
      subject("2 KB: Armeria 1.43.1", GatewayProcess.ARMERIA, Protocol.JSON_2_KB);
  private static final SubjectSpec HTTP =
      subject("HTTP: Quorate gateway", GatewayProcess.QUORATE_HTTP, Protocol.HTTP);
  private static final SubjectSpec HTTP_NGINX =
      subject("HTTP: nginx, installed", GatewayProcess.NGINX_HTTP, Protocol.HTTP);
  private static final SubjectSpec HTTP_SPRING =
      subject("HTTP: Spring Cloud Gateway 5.1.0", GatewayProcess.SPRING, Protocol.HTTP);
  private static final SubjectSpec RS256 =
      jwt("RS256: Quorate gateway", GatewayProcess.QUORATE_HTTP, Mix.RS256);
  private static final SubjectSpec RS256_HAPROXY =
      jwt("RS256: HAProxy, installed", GatewayProcess.HAPROXY_JWT, Mix.RS256);
  private static final SubjectSpec ES256 =
      jwt("ES256: Quorate gateway", GatewayProcess.QUORATE_HTTP, Mix.ES256);
  private static final SubjectSpec ES256_HAPROXY =
      jwt("ES256: HAProxy, installed", GatewayProcess.HAPROXY_JWT, Mix.ES256);
  private static final SubjectSpec MANY =
      jwt("50,000 of 1 KB: Quorate gateway", GatewayProcess.QUORATE_HTTP, Mix.MANY);
  private static final SubjectSpec NEW =
      jwt("never repeated: Quorate gateway", GatewayProcess.QUORATE_HTTP, Mix.NEW);

  static final Benchmark BENCHMARK =
      new Benchmark(
          "gateway",
          "calls through a gateway that runs in a separate process",
          "calls",
          List.of(
              GRPC,
              BARE.optional(),
              NGINX,
              HAPROXY,
              JSON,
              JSON_HTTP_2.optional(),
              VERTX,
              ARMERIA.optional(),
              ORDER,
              ORDER_VERTX,
              ORDER_ARMERIA.optional(),
              HTTP,
              HTTP_NGINX,
              HTTP_SPRING,
              RS256,
              RS256_HAPROXY,
              ES256,
              ES256_HAPROXY,
              MANY.optional(),
              NEW.optional()),
          List.of(
              new Comparison(GRPC.name(), BARE.name(), Figure.SERVER_CPU),
              new Comparison(GRPC.name(), NGINX.name(), Figure.SERVER_CPU),
              new Comparison(GRPC.name(), HAPROXY.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), GRPC.name(), Figure.SERVER_CPU),
              new Comparison(JSON_HTTP_2.name(), GRPC.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), VERTX.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), ARMERIA.name(), Figure.SERVER_CPU),
              new Comparison(ORDER.name(), ORDER_VERTX.name(), Figure.SERVER_CPU),
              new Comparison(ORDER.name(), ORDER_ARMERIA.name(), Figure.SERVER_CPU),
              new Comparison(HTTP.name(), HTTP_NGINX.name(), Figure.SERVER_CPU),
              new Comparison(HTTP.name(), HTTP_SPRING.name(), Figure.SERVER_CPU),
              new Comparison(RS256.name(), HTTP.name(), Figure.SERVER_CPU),
              new Comparison(RS256.name(), RS256_HAPROXY.name(), Figure.SERVER_CPU),
              new Comparison(ES256.name(), HTTP.name(), Figure.SERVER_CPU),
              new Comparison(ES256.name(), ES256_HAPROXY.name(), Figure.SERVER_CPU),
              new Comparison(MANY.name(), HTTP.name(), Figure.SERVER_CPU),
              new Comparison(NEW.name(), HTTP.name(), Figure.SERVER_CPU)),
          Schedule.of(Load.platform(1), Load.virtual(64)),
          List.of(
              "serverCpu is the gateway's CPU time; cpu also includes the client and the"
                  + " upstream service, which share a process.",
              "Quorate's gateway runs with a resilience policy, metrics and an access log;"
                  + " nginx and HAProxy with an access log; the bare proxy, Vert.x, Armeria and"
                  + " Spring Cloud Gateway with none of these. Quorate and nginx buffer 64 KiB of"
                  + " their logs, whereas HAProxy writes each line.",
              "The '2 KB' subjects send a purchase order with maps, timestamps, doubles and"
                  + " non-ASCII text, which the service echoes.",
              "The 'HTTP' subjects forward the small JSON request to an HTTP/1.1 service"
                  + " over pooled connections. Quorate's route has metrics and an access log, but"
                  + " no policy; nginx's CPU time includes its master and worker processes.",
              "The 'JWT' subjects add a bearer token to the 'HTTP' request, by default one of 1,000"
                  + " short ones that have each been sent before. Both gateways check its issuer,"
                  + " audience and expiry. HAProxy verifies every signature, and Quorate each"
                  + " once.",
              "The 'cold' metrics measure a new process: 'start' is the time until its first"
                  + " response, and 'cpu' is its total CPU time after 1,000 further sequential"
                  + " calls.",
              "'noArchive' is a cold start without the class data sharing archive that"
                  + " Quorate's launcher builds; the other gateways could use one too. The"
                  + " launcher also lets Netty use Unsafe.",
              "Process memory is sampled five times: for 'large', after every 400 messages"
                  + " of 1 MiB; for 'streams', after every 100 messages on each of 1,000 open"
                  + " streams. Java gateways have a 256 MiB heap in these measurements.",
              "JSON requests use HTTP/1.1 with one connection per caller. In subjects"
                  + " labelled HTTP/2, all callers share one connection, as with gRPC."));

  private Gateways() {}

  /**
   * Returns the benchmark without the subjects whose program is missing, with a note for each.
   *
   * @param missing returns the name of a program that a gateway requires but that is not installed,
   *     if there is one
   */
  static Benchmark runnable(
      Benchmark benchmark, Function<GatewayProcess, Optional<String>> missing) {
    Benchmark rest = benchmark;
    for (SubjectSpec subject : benchmark.subjects()) {
      Optional<String> program =
          Optional.ofNullable(subject.options().get(GatewayRequests.GATEWAY))
              .map(GatewayProcess::valueOf)
              .flatMap(missing);
      if (program.isPresent()) {
        rest = rest.skipping(subject::equals, program.get() + " is not installed");
      }
    }
    return rest;
  }

  /**
   * Returns a benchmark of Quorate's gateways only. They start from the class path instead of
   * through the launcher, so that {@code --against} can substitute another version's jars.
   */
  static Benchmark onClassPath() {
    return new Benchmark(
        BENCHMARK.name(),
        BENCHMARK.title(),
        BENCHMARK.unit(),
        List.of(
            subject(JSON.name(), GatewayProcess.QUORATE_CLASS_PATH, Protocol.JSON),
            subject(GRPC.name(), GatewayProcess.QUORATE_CLASS_PATH, Protocol.GRPC),
            subject(HTTP.name(), GatewayProcess.QUORATE_HTTP_CLASS_PATH, Protocol.HTTP),
            onClassPath(RS256),
            onClassPath(ES256),
            onClassPath(MANY),
            onClassPath(NEW)),
        List.of(),
        BENCHMARK.schedule(),
        List.of());
  }

  private static SubjectSpec onClassPath(SubjectSpec jwt) {
    Map<String, String> options = new HashMap<>(jwt.options());
    options.put(GatewayRequests.GATEWAY, GatewayProcess.QUORATE_HTTP_CLASS_PATH.name());
    return SubjectSpec.ours(jwt.name(), GatewayRequests.class, options);
  }

  private static SubjectSpec jwt(String name, GatewayProcess gateway, Mix tokens) {
    return SubjectSpec.ours(
        "JWT, " + name,
        GatewayRequests.class,
        Map.of(
            GatewayRequests.GATEWAY,
            gateway.name(),
            GatewayRequests.PROTOCOL,
            Protocol.HTTP.name(),
            BearerTokens.OPTION,
            tokens.name()));
  }

  private static SubjectSpec subject(String name, GatewayProcess gateway, Protocol protocol) {
    return SubjectSpec.ours(
        name,
        GatewayRequests.class,
        Map.of(GatewayRequests.GATEWAY, gateway.name(), GatewayRequests.PROTOCOL, protocol.name()));
  }
}
