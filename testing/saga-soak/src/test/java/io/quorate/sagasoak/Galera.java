package io.quorate.sagasoak;

import io.quorate.harness.Installed;
import io.quorate.harness.MySql;
import io.quorate.harness.Ports;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

/** Three MariaDB servers with Galera. Each instance writes to a different one. */
final class Galera implements ReplicatedDatabase {
  private static final int LAGGING = 1;
  private static final int KILLED = 2;
  private static final int PAUSES = 8;
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** The state transfer's rsync daemon cannot write to a directory of root. */
  private static final String USER = IS_ROOT ? "mysql" : System.getProperty("user.name");

  private final List<Integer> groupPorts = Ports.reserve(MySqlNodes.COUNT);
  private final Path home;
  private final MySqlNodes nodes;

  Galera(Path directory) {
    home = directory.resolve("galera");
    nodes = new MySqlNodes(MySql.Product.MARIADB, home, USER);
  }

  @Override
  public void start() throws Exception {
    ReplicatedDatabase.createHome(home, USER);
    for (int node = 0; node < MySqlNodes.COUNT; node++) {
      ReplicatedDatabase.createHome(nodes.data(node), USER);
    }
    String unused =
        Installed.command("mariadb-install-db", nodes.options(0))
            .with("--auth-root-authentication-method=normal", "--skip-test-db")
            .runSuccessfully();
    for (int node = 0; node < MySqlNodes.COUNT; node++) {
      startNode(node);
    }
    awaitStatus(0, "wsrep_cluster_size", "3");
    nodes.createDatabase();
  }

  private void startNode(int node) throws Exception {
    String address = "127.0.0.1:" + groupPorts.get(node);
    String transferAddress = "127.0.0.1:" + Ports.reserve();
    nodes.start(
        node,
        "--binlog-format=ROW",
        "--innodb-autoinc-lock-mode=2",
        "--wsrep-on=ON",
        "--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
        "--wsrep-cluster-address=gcomm://" + MySqlNodes.addresses(groupPorts.subList(0, node)),
        "--wsrep-node-name=n" + node,
        "--wsrep-node-address=" + address,
        "--wsrep-sst-receive-address=127.0.0.1:" + Ports.reserve(),
        "--wsrep-provider-options="
            + String.join(
                ";",
                "gmcast.listen_addr=tcp://" + address,
                "ist.recv_addr=" + transferAddress,
                "ist.recv_bind=" + transferAddress,
                "gcache.size=16M"));
    awaitStatus(node, "wsrep_local_state_comment", "Synced");
  }

  /** Repeatedly keeps a node from applying the others' commits, while it still serves reads. */
  void lagNode() throws Exception {
    for (int pause = 0; pause < PAUSES; pause++) {
      long applied;
      try (Connection connection = nodes.admin(LAGGING).source().getConnection()) {
        Sql.execute(connection, "flush tables with read lock");
        Sql.execute(connection, "do sleep(?)", PAUSE.toSeconds());
        Await.until("the node lags", () -> commits(LAGGING) < commits(0));
        applied = commits(0);
        Sql.execute(connection, "unlock tables");
      }
      // Its instance needs a while to serve requests again.
      Await.until("the node has caught up", () -> commits(LAGGING) > applied + 200);
    }
    awaitStatus(LAGGING, "wsrep_local_state_comment", "Synced");
  }

  void killNode() throws Exception {
    nodes.server(KILLED).kill();
    awaitStatus(0, "wsrep_cluster_size", "2");
    awaitStatus(0, "wsrep_cluster_status", "Primary");
  }

  private long commits(int node) throws SQLException {
    return Long.parseLong(status(node, "wsrep_last_committed"));
  }

  private void awaitStatus(int node, String name, String value) throws Exception {
    nodes.server(node).awaitReady(() -> status(node, name).equals(value));
  }

  private String status(int node, String name) throws SQLException {
    return nodes
        .admin(node)
        .query("show status like '" + name + "'", row -> row.getString(2))
        .getFirst();
  }

  @Override
  public int writerPort(int instance) {
    return nodes.ports().get(nodes.server(instance).isAlive() ? instance : 0);
  }

  /** Only the audit's connections set {@code wsrep_sync_wait}; the log has to set it itself. */
  @Override
  public String directUrl() {
    return url(nodes.ports().getFirst()) + "&sessionVariables=wsrep_sync_wait=1";
  }

  @Override
  public String url(int port) {
    return nodes.url(port);
  }

  @Override
  public DataSource dataSource() {
    return MySql.dataSource(directUrl());
  }

  @Override
  public void close() {
    nodes.close();
  }
}
