package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A PostgreSQL primary and its standby under Patroni, in strict synchronous mode. */
final class Patroni implements ReplicatedDatabase {
  private static final String CONFIG =
      """
      scope: soak
      name: n%1$s
      restapi: {listen: "127.0.0.1:%2$s", connect_address: "127.0.0.1:%2$s"}
      etcd3: {hosts: "127.0.0.1:%3$s"}
      watchdog: {mode: "off"}
      bootstrap:
        initdb: [data-checksums, {auth: trust}, {encoding: UTF8}, {locale: C}]
        dcs:
          ttl: 20
          loop_wait: 2
          retry_timeout: 8
          synchronous_mode: true
          synchronous_mode_strict: true
          postgresql: {use_pg_rewind: true, parameters: {max_connections: 200}}
      postgresql:
        listen: 127.0.0.1:%4$s
        connect_address: 127.0.0.1:%4$s
        data_dir: "%5$s"
        pgpass: "%5$s.pgpass"
        bin_dir: "%6$s"
        basebackup: {checkpoint: fast}
        parameters: {unix_socket_directories: ""}
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      """;

  private final ProcessGroup processes = ProcessGroup.guarded();
  private final Thread hook = new Thread(this::killAll, "stop PostgreSQL");
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int etcdPort = Ports.reserve();
  private final List<Integer> ports = Ports.reserve(2);
  private final List<Integer> apiPorts = Ports.reserve(2);
  private final ChildProcess[] agents = new ChildProcess[2];
  private final Path home;
  private int primary;

  Patroni(Path directory) {
    home = directory.resolve("patroni");
  }

  @Override
  public void start() throws Exception {
    Runtime.getRuntime().addShutdownHook(hook);
    ReplicatedDatabase.createHome(home, "postgres");
    processes
        .start(
            Installed.etcd(home.resolve("etcd"), "http://127.0.0.1:" + etcdPort, Ports.reserve())
                .redirectTo(home.resolve("etcd.log")))
        .awaitReady(() -> send(request(etcdPort, "health")).statusCode() == 200);
    startNode(primary);
    awaitRole(primary, "primary");
    startNode(standby());
    awaitStandby();
  }

  void switchOver() throws Exception {
    String body = "{\"leader\": \"n%s\", \"candidate\": \"n%s\"}".formatted(primary, standby());
    HttpResponse<String> response =
        send(
            request(apiPorts.get(primary), "switchover")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    // Patroni returns 503 if the switchover takes longer than it waits.
    assertThat(response.statusCode()).as(response.body()).isIn(200, 503);
    awaitPromotion();
    awaitStandby();
  }

  /** Suspends the WAL sender, because a suspended receiver's socket would still accept WAL. */
  void stallStandby() throws Exception {
    Sql sql = new Sql(dataSource());
    String sender =
        sql.strings("select pid from pg_stat_replication where sync_state = 'sync'").getFirst();
    signal("STOP", sender);
    Await.until(
        "a commit has waited for the standby for three leases",
        () ->
            sql.count(
                    "pg_stat_activity where wait_event = 'SyncRep' and now() - query_start > '%s'"
                        .formatted(SoakSaga.LEASE.multipliedBy(3)))
                > 0);
    signal("CONT", sender);
    awaitStandby();
  }

  /** Restarts the killed node after the promotion, because commits need a standby. */
  void killPrimary() throws Exception {
    agents[primary].close();
    assertThat(killPostgres(primary)).as("PostgreSQL was killed").isTrue();
    awaitPromotion();
    startNode(standby());
    awaitStandby();
  }

  private void startNode(int node) throws IOException {
    Path config =
        Files.writeString(
            Path.of(data(node) + ".yml"),
            CONFIG.formatted(
                node, apiPorts.get(node), etcdPort, ports.get(node), data(node), programs()));
    Command command =
        Installed.command("patroni", config)
            .under(
                IS_ROOT
                    ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
                    : List.of())
            .withoutVariables("PATRONI_")
            .withoutVariables("PG")
            .in(home)
            .redirectTo(Path.of(data(node) + ".log"));
    agents[node] = processes.start(command);
  }

  /** Finds Debian's PostgreSQL; the harness's lacks {@code pg_basebackup} and {@code pg_rewind}. */
  private static Path programs() throws IOException {
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.exists(bin.resolve("postgres")))
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> new IOException("postgres: not installed in /usr/lib/postgresql"));
    }
  }

  private Path data(int node) {
    return home.resolve("n" + node);
  }

  private int standby() {
    return 1 - primary;
  }

  private void awaitPromotion() throws Exception {
    primary = standby();
    awaitRole(primary, "primary");
  }

  private void awaitStandby() throws Exception {
    awaitRole(standby(), "sync");
  }

  private void awaitRole(int node, String role) throws Exception {
    agents[node].awaitReady(() -> send(request(apiPorts.get(node), role)).statusCode() == 200);
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
        .timeout(Await.TIMEOUT);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static void signal(String signal, String pid) throws IOException {
    String unused = Command.of("/bin/sh", "-c", "kill -s " + signal + " " + pid).runSuccessfully();
  }

  /** Returns whether the server was running. It is detached, so it outlives its Patroni. */
  private boolean killPostgres(int node) {
    List<String> pidFile;
    try {
      pidFile = Files.readAllLines(data(node).resolve("postmaster.pid"));
    } catch (IOException notRunning) {
      return false;
    }
    List<ProcessHandle> server =
        pidFile.stream()
            .limit(1)
            .flatMap(pid -> ProcessHandle.of(Math.abs(Long.parseLong(pid))).stream())
            // The ID in a stale file may belong to another process by now.
            .filter(found -> found.info().commandLine().orElse("").contains(data(node).toString()))
            .flatMap(postmaster -> Stream.concat(Stream.of(postmaster), postmaster.descendants()))
            .toList();
    server.forEach(ProcessHandle::destroyForcibly);
    return !server.isEmpty();
  }

  private void killAll() {
    processes.close();
    killPostgres(0);
    killPostgres(1);
  }

  @Override
  public int writerPort(int instance) {
    return ports.get(primary);
  }

  @Override
  public String url(int port) {
    return "jdbc:postgresql://127.0.0.1:"
        + port
        + "/postgres?user=postgres&targetServerType=primary";
  }

  @Override
  public String directUrl() {
    return url(ports.get(primary));
  }

  @Override
  public DataSource dataSource() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setURL(directUrl());
    return source;
  }

  @Override
  public void close() {
    killAll();
    http.close();
    Runtime.getRuntime().removeShutdownHook(hook);
  }
}
