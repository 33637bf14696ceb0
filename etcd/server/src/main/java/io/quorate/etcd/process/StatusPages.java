package io.quorate.etcd.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.server.EtcdMember;
import io.quorate.etcd.server.ServerGroup.Position;
import io.quorate.etcd.store.KeyRange;
import io.quorate.etcd.store.Store;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /health} for load balancers and {@code /metrics} for Prometheus, named as etcd's.
 */
final class StatusPages implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 1;

  private final EtcdMember member;
  private final long quotaBytes;
  private final @Nullable RaftMetricsPage raft;
  private final AtomicLong leaderChanges = new AtomicLong();
  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private StatusPages(EtcdMember member, long quotaBytes, @Nullable RaftMetricsPage raft) {
    this.raft = raft;
    this.member = member;
    this.quotaBytes = quotaBytes;
  }

  static StatusPages open(
      List<InetSocketAddress> addresses,
      EtcdMember member,
      long quotaBytes,
      @Nullable RaftMetricsPage raft)
      throws IOException {
    StatusPages pages = new StatusPages(member, quotaBytes, raft);
    long[] leader = {0};
    member
        .node()
        .onRoleChange(
            role -> {
              if (role.leader() != 0 && role.leader() != leader[0]) {
                leader[0] = role.leader();
                pages.leaderChanges.incrementAndGet();
              }
            });
    try {
      for (InetSocketAddress each : addresses) {
        HttpServer server = bind(each);
        server.setExecutor(pages.threads);
        server.createContext("/health", pages::health);
        server.createContext("/metrics", pages::metrics);
        pages.servers.add(server);
        server.start();
      }
      return pages;
    } catch (IOException e) {
      pages.close();
      throw e;
    }
  }

  private static HttpServer bind(InetSocketAddress address) throws IOException {
    try {
      return HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException(
          "--%s: %s: %s".formatted(Flags.LISTEN_METRICS_URLS, address, e.getMessage()), e);
    }
  }

  /** Healthy: it can read linearizably, and there is no alarm. */
  private void health(HttpExchange exchange) throws IOException {
    boolean isHealthy;
    try {
      isHealthy =
          member
              .node()
              .read(() -> member.machine().alarms().all(AlarmType.NONE).isEmpty())
              .orTimeout(PATIENCE_SECONDS, SECONDS)
              .join();
    } catch (RuntimeException noAnswer) {
      isHealthy = false;
    }
    answer(
        exchange,
        isHealthy ? 200 : 503,
        "application/json",
        "{\"health\":\"%s\"}".formatted(isHealthy));
  }

  private void metrics(HttpExchange exchange) throws IOException {
    RoleChange role = member.node().role();
    Store store = member.machine().keys().latest();
    // A consensus thread that hangs is what the other metrics have to show.
    Optional<Position> position =
        member
            .group()
            .position()
            .thenApply(Optional::of)
            .completeOnTimeout(Optional.empty(), PATIENCE_SECONDS, SECONDS)
            .join();
    Page page = new Page();
    page.gauge("etcd_server_has_leader", "Whether a leader is known.", role.leader() != 0 ? 1 : 0);
    page.gauge("etcd_server_is_leader", "Whether it leads.", role.role() == Role.LEADER ? 1 : 0);
    page.counter(
        "etcd_server_leader_changes_seen_total", "Changes of the leader.", leaderChanges.get());
    position.ifPresent(
        at -> {
          page.gauge(
              "etcd_server_proposals_committed_total", "The last committed entry.", at.committed());
          page.gauge(
              "etcd_server_proposals_applied_total", "The last applied entry.", at.applied());
        });
    page.gauge("etcd_server_quota_backend_bytes", "The largest size of the state.", quotaBytes);
    page.gauge("etcd_mvcc_db_total_size_in_bytes", "The size of the state.", store.bytes());
    page.gauge("etcd_debugging_mvcc_current_revision", "The latest revision.", store.revision());
    page.gauge(
        "etcd_debugging_mvcc_compact_revision", "The compacted revision.", store.compacted());
    page.gauge("etcd_debugging_mvcc_keys_total", "How many keys exist.", store.count(KeyRange.ALL));
    answer(
        exchange,
        200,
        "text/plain; version=0.0.4; charset=utf-8",
        page.text + (raft == null ? "" : raft.text()));
  }

  /** Prometheus' text format. */
  private static final class Page {
    final StringBuilder text = new StringBuilder();

    void gauge(String name, String help, long value) {
      add(name, help, "gauge", value);
    }

    void counter(String name, String help, long value) {
      add(name, help, "counter", value);
    }

    private void add(String name, String help, String type, long value) {
      text.append(
          "# HELP %s %s\n# TYPE %s %s\n%s %s\n".formatted(name, help, name, type, name, value));
    }
  }

  private static void answer(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    threads.shutdownNow();
  }
}
