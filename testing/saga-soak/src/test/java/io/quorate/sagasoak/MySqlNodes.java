package io.quorate.sagasoak;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.MySql;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** The three servers of a MySQL or MariaDB cluster, numbered from 0. */
final class MySqlNodes implements AutoCloseable {
  static final int COUNT = 3;
  private static final String DATABASE = "orders";

  private final ProcessGroup processes = ProcessGroup.guarded();
  private final List<Integer> ports = Ports.reserve(COUNT);
  private final ChildProcess[] servers = new ChildProcess[COUNT];
  private final MySql.Product product;
  private final Path home;
  private final String user;

  MySqlNodes(MySql.Product product, Path home, String user) {
    this.product = product;
    this.home = home;
    this.user = user;
  }

  static String addresses(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  Path data(int node) {
    return home.resolve("n" + node);
  }

  List<Integer> ports() {
    return ports;
  }

  ChildProcess server(int node) {
    return servers[node];
  }

  /** Returns the options that the server and its initialization have in common. */
  List<String> options(int node) {
    return List.of("--no-defaults", "--datadir=" + data(node), "--user=" + user);
  }

  Command command(int node) throws IOException {
    return Command.of(
        product.find().orElseThrow(() -> new IOException(product + ": not installed")),
        options(node));
  }

  /** Starts a server, and waits until it accepts connections. */
  void start(int node, Object... options) throws IOException, InterruptedException {
    servers[node] =
        processes.start(
            command(node)
                .with("--bind-address=127.0.0.1", "--port=" + ports.get(node))
                .with("--socket=" + data(node) + ".socket", "--max-connections=400")
                .with(options)
                .in(home)
                .redirectTo(Path.of(data(node) + ".log")));
    servers[node].awaitReady(() -> !admin(node).strings("select 1").isEmpty());
  }

  Sql admin(int node) {
    return new Sql(MySql.dataSource(product.url("", ports.get(node)) + "&user=root"));
  }

  /** Creates the database and the user of {@link #url} through node 0. */
  void createDatabase() throws SQLException {
    admin(0).execute("create database " + DATABASE);
    admin(0).execute("create user " + MySql.USER);
    admin(0).execute("grant all on %s.* to %s".formatted(DATABASE, MySql.USER));
  }

  String url(int port) {
    return product.url(DATABASE, port) + "&user=" + MySql.USER;
  }

  @Override
  public void close() {
    processes.close();
  }
}
