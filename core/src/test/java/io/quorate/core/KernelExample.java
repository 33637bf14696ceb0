package io.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/**
 * The code examples of core's reference pages. {@link KernelExampleTest} runs all of them except
 * {@link Stock}, which needs a database.
 */
final class KernelExample {
  private KernelExample() {}

  private static LogRecord record(TxId tx, int seq, Kind kind, String text) {
    return new LogRecord(tx, seq, kind, Force.FORCED, null, Set.of(), text.getBytes(UTF_8));
  }

  /**
   * Shows that a transaction is decided only once. A timeout and a commit both append a decision
   * with sequence number 1, and the log accepts only the first. Returns the decision that won.
   */
  static String decideOnce(Path directory) throws Exception {
    try (TransactionLog log = FileTransactionLog.open(directory)) {
      Epoch epoch = log.acquire("shop-1", Duration.ofSeconds(10));
      TxId order = new TxId("order/7");
      log.append(epoch, List.of(record(order, 0, Kind.BEGIN, "ann, 2 lamps")));
      log.append(epoch, List.of(record(order, 1, Kind.DECIDE, "undo: out of time")));
      try {
        log.append(epoch, List.of(record(order, 1, Kind.DECIDE, "do")));
        return "do";
      } catch (SequenceConflictException tooLate) {
        return new String(log.read(order).get(1).body(), UTF_8);
      }
    }
  }

  /** A participant that reserves stock in a database. The barrier deduplicates repeated calls. */
  record Stock(DataSource database, Barrier barrier) {
    // #region hold-stock-once
    Verdict hold(BranchRef ref, String sku) {
      String take = "update stock set free = free - 1 where sku = ? and free > 0";
      return barrier.execute(
          database,
          ref,
          connection -> {
            try (PreparedStatement update = connection.prepareStatement(take)) {
              update.setString(1, sku);
              if (update.executeUpdate() == 0) {
                throw new Refusal("sold out"); // answered No, and remembered
              }
              return sku.getBytes(UTF_8); // answered Ok, and kept for duplicates
            }
          });
    }
    // #endregion
  }

  // #region over-http
  static HttpServer serve(BranchHandler stock) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/stock", TxHttp.participant(stock));
    server.start();
    return server;
  }

  static Verdict call(int port, BranchRef ref, byte[] body, Duration timeout) {
    URI stock = URI.create("http://localhost:" + port + "/stock");
    try (var remote = HttpParticipant.builder(stock).connectTimeout(timeout).build()) {
      return remote.call(ref, body, timeout);
    }
  }

  // #endregion

  /** Returns the JSON that the built-in codec stores in the log for a Java record. */
  static String anOrderAsJson() {
    // #region an-order-as-json
    record Line(String sku, int pieces) {}
    record Order(String id, List<Line> lines, Optional<String> note) {}
    Codec<Order> orders = Codec.json(Order.class);
    byte[] json = orders.encode(new Order("7", List.of(new Line("lamp", 2)), Optional.empty()));
    // {"id":"7","lines":[{"sku":"lamp","pieces":2}]}
    // #endregion
    return new String(json, UTF_8);
  }

  /** A coordinator's configuration with traces and metrics. */
  static RuntimeConfig traced(OpenTelemetry openTelemetry) {
    // #region traced
    TxTelemetry telemetry = TxTelemetry.of(openTelemetry);
    RuntimeConfig config = RuntimeConfig.defaults().withOwner("shop-1").withObserver(telemetry);
    // #endregion
    return config;
  }
}
