package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.MalformedHeaderException;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.grpc.GrpcParticipant;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.core.tx.remote.http.HttpInquiry;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.testkit.sim.SimTransactionLog;
import io.quorate.testsupport.ByteService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests HTTP and gRPC participants over loopback connections, including transport faults. */
@Timeout(300)
class RemoteTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final TxId TX = new TxId("transfer/1");

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final SimTransactionLog log = SimTransactionLog.on(InstantSource.system());
  private Bank a;
  private Bank b;
  private HttpServer server;
  private URI base;

  @BeforeEach
  void open() throws Exception {
    a = H2Banks.open("bank-a").with("alice", 1000);
    b = H2Banks.open("bank-b").with("bob", 0);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.start();
    base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  @AfterEach
  void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void a_transfer_works_across_http_and_grpc_participants() throws Exception {
    server.createContext("/bank-a", TxHttp.participant(a.participant().handler()));
    try (var grpcServer = serveOverGrpc(b.participant().handler());
        var http = HttpParticipant.builder(base.resolve("/bank-a")).build()) {
      var grpc = GrpcParticipant.of(grpcServer.stub());
      // #region tcc-remote
      var moves = Codec.of(Move.class);
      var bankA = Participant.named("bank-a", Move.class, String.class).http(http);
      var bankB =
          Participant.named("bank-b", moves, Codec.string())
              .calls((ref, m) -> grpc.call(ref, TIMEOUT, stub -> stub.send(moves.encode(m))));
      // #endregion
      try (var tcc = TccCoordinator.open(log, bankA, bankB)) {
        var debit = bankA.with(Move.from("alice", 300));
        Outcome<TccResults> done = tcc.run(TX, TIMEOUT, debit, bankB.with(Move.to("bob", 300)));
        assertThat(((Outcome.Done<TccResults>) done).value().of(debit))
            .isEqualTo("transfer/1#bank-a/TRY");
        assertThat(b.free()).isEqualTo(300);
        Outcome<TccResults> refused =
            tcc.run(
                new TxId("transfer/2"),
                TIMEOUT,
                bankA.with(Move.from("alice", 100)),
                bankB.with(Move.from("bob", 900)));
        assertThat(refused)
            .isEqualTo(
                new Outcome.Undone<>(new TxId("transfer/2"), "bank-b refused: bob has not enough"));
        assertThat(List.of(a.free(), a.held(), b.free(), b.held()))
            .containsExactly(700L, 0L, 300L, 0L);
      }
    }
  }

  private static ByteService serveOverGrpc(BranchHandler handler) throws IOException {
    return new ByteService(
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .intercept(TxGrpc.serverInterceptor()),
        (move, response) -> {
          try {
            response.onNext(TxGrpc.resultOf(handler.handle(TxGrpc.current().orElseThrow(), move)));
            response.onCompleted();
          } catch (Exception refused) {
            response.onError(refused);
          }
        });
  }

  /** A fault that is injected before or after the participant handles a call. */
  private enum Fault {
    LOST_BEFORE,
    ERROR_AFTER,
    TOO_EARLY,
    CUT_SHORT,
    REDIRECTED,
    DOUBLED
  }

  private static void serve(BranchHandler handler, Fault fault, HttpExchange exchange)
      throws IOException {
    try (exchange) {
      if (fault == Fault.TOO_EARLY) {
        exchange.getResponseHeaders().set("Retry-After", "0");
        exchange.sendResponseHeaders(425, -1);
      } else if (fault != Fault.LOST_BEFORE) {
        BranchRef ref =
            TxHeaders.parse(name -> exchange.getRequestHeaders().getOrDefault(name, List.of()));
        byte[] body = exchange.getRequestBody().readAllBytes();
        byte[] result = result(handler, ref, body);
        switch (fault) {
          case ERROR_AFTER -> exchange.sendResponseHeaders(500, -1);
          case REDIRECTED -> exchange.sendResponseHeaders(302, -1);
          case CUT_SHORT -> {
            exchange.sendResponseHeaders(200, result.length + 10);
            exchange.getResponseBody().write(result);
          }
          default -> {
            byte[] again = result(handler, ref, body);
            exchange.sendResponseHeaders(200, again.length == 0 ? -1 : again.length);
            exchange.getResponseBody().write(again);
          }
        }
      }
    } catch (MalformedHeaderException impossible) {
      throw new IOException(impossible);
    }
  }

  private static byte[] result(BranchHandler handler, BranchRef ref, byte[] body)
      throws IOException {
    try {
      return ((Verdict.Ok) handler.handle(ref, body)).result();
    } catch (Exception failed) {
      throw new IOException(failed);
    }
  }

  @Test
  void calls_take_effect_once_despite_duplicates_redirects_and_lost_responses() throws Exception {
    Deque<Fault> faults = new ConcurrentLinkedDeque<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.values()));
    BranchHandler handler = a.participant().handler();
    server.createContext(
        "/bank-a",
        exchange -> {
          Fault fault = faults.poll();
          if (fault == null) {
            TxHttp.participant(handler).handle(exchange);
          } else {
            serve(handler, fault, exchange);
          }
        });
    try (var http = HttpParticipant.builder(base.resolve("/bank-a")).build()) {
      Terms manyRetries =
          new Terms(
              TIMEOUT,
              FakeResource.QUICK.tries().attempts(20),
              FakeResource.QUICK.tries().attempts(20));
      var bankA = Participant.named("bank-a", Move.class, String.class).http(http).on(manyRetries);
      try (var tcc = TccCoordinator.open(log, bankA)) {
        assertThat(tcc.run(TX, TIMEOUT, bankA.with(Move.from("alice", 300))))
            .isInstanceOf(Outcome.Done.class);
      }
    }
    assertThat(faults).as("faults not yet injected").isEmpty();
    assertThat(List.of(a.free(), a.held())).containsExactly(700L, 0L);
  }

  @Test
  void a_sweeper_queries_the_coordinator_over_http_and_cancels_an_orphan() throws Exception {
    Participant<Move, String> bankA = a.participant();
    BranchRef held = new BranchRef(TX, "bank-a", Phase.TRY, 1, new Epoch("one", 1), Instant.EPOCH);
    bankA.handler().handle(held, Codec.of(Move.class).encode(Move.from("alice", 9)));
    try (var tcc = TccCoordinator.open(log, bankA)) {
      // #region tcc-asking
      server.createContext("/tx/", TxHttp.inquiry(tcc::outcome, tcc.epoch()));
      var inquiry = HttpInquiry.at(base.resolve("/tx"), Duration.ofSeconds(5));
      var sweeper = HeldSweeper.start(inquiry, Duration.ofMinutes(1), bankA);
      // #endregion
      try (inquiry;
          sweeper) {
        assertThat(tcc.run(new TxId("a/b+c"), TIMEOUT, bankA.with(Move.to("alice", 1))))
            .isInstanceOf(Outcome.Done.class);
        assertThat(inquiry.ask(new TxId("a/b+c")).fate()).hasToString("DONE");
        assertThat(sweeper.sweep()).isEqualTo(1);
        assertThat(a.held()).isZero();
      }
    }
  }
}
