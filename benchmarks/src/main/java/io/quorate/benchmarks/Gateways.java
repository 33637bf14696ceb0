package io.quorate.benchmarks;

import io.quorate.benchmarks.kit.Load;
import io.quorate.benchmarks.run.Benchmark;
import io.quorate.benchmarks.run.Benchmark.Comparison;
import io.quorate.benchmarks.run.Benchmark.Figure;
import io.quorate.benchmarks.run.Schedule;
import io.quorate.benchmarks.run.SubjectSpec;
import io.quorate.benchmarks.subjects.GatewayProcess;
import io.quorate.benchmarks.subjects.GatewayRequests;
import io.quorate.benchmarks.subjects.GatewayRequests.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The benchmark {@code gateway}. */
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
      subject("JSON: Vert.x 5.0.7", GatewayProcess.VERTX, Protocol.JSON);
  private static final SubjectSpec ARMERIA =
      subject("JSON: Armeria 1.36.0", GatewayProcess.ARMERIA, Protocol.JSON);

  private static final List<Load> LOADS = List.of(Load.platform(1), Load.virtual(64));

  static final Benchmark BENCHMARK =
      new Benchmark(
          "gateway",
          "calls through a gateway, which is a process of its own",
          "calls",
          List.of(GRPC, BARE, NGINX, HAPROXY, JSON, JSON_HTTP_2, VERTX, ARMERIA),
          List.of(
              new Comparison(GRPC.name(), BARE.name(), Figure.SERVER_CPU),
              new Comparison(GRPC.name(), NGINX.name(), Figure.SERVER_CPU),
              new Comparison(GRPC.name(), HAPROXY.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), GRPC.name(), Figure.SERVER_CPU),
              new Comparison(JSON_HTTP_2.name(), GRPC.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), VERTX.name(), Figure.SERVER_CPU),
              new Comparison(JSON.name(), ARMERIA.name(), Figure.SERVER_CPU)),
          new Schedule(
              5,
              LOADS,
              Schedule.Turns.SHUFFLED,
              Duration.ofSeconds(1),
              Duration.ofMillis(500),
              Duration.ofSeconds(4),
              Duration.ofMinutes(45)),
          new Schedule(
              1,
              LOADS,
              Schedule.Turns.SHUFFLED,
              Duration.ofSeconds(1),
              Duration.ofMillis(400),
              Duration.ofSeconds(2),
              Duration.ofSeconds(120)),
          List.of(
              "serverCpu is the gateway's alone; cpu adds the client and the service behind it,"
                  + " which share a process.",
              "Quorate's gateway has a policy, metrics and an access log; nginx and HAProxy have an"
                  + " access log; the bare proxy, Vert.x and Armeria have nothing.",
              "cold is a new process: start is the time until its first answer, cpu what it has"
                  + " used when 1,000 calls more are answered, one after the other.",
              "noArchive is the same without the class data archive that Quorate's launcher builds;"
                  + " the others could have one too. The launcher also lets Netty use Unsafe.",
              "memory is that of the process, read five times: large after 400 messages of 1 MiB"
                  + " each time, streams after 100 messages on each of 1,000 open streams. Those in"
                  + " Java have a heap of 256 MiB there.",
              "JSON comes over HTTP/1.1, a connection for each caller, unless HTTP/2 is named: then"
                  + " all share one, as with gRPC.",
              "All others answer calls for 20 s before they are measured; those in Java for 40 s,"
                  + " and on until their JIT compilers rest, 90 s at most."));

  private Gateways() {}

  private static SubjectSpec subject(String name, GatewayProcess gateway, Protocol protocol) {
    return SubjectSpec.ours(
        name,
        GatewayRequests.class,
        Map.of(GatewayRequests.GATEWAY, gateway.name(), GatewayRequests.PROTOCOL, protocol.name()));
  }
}
