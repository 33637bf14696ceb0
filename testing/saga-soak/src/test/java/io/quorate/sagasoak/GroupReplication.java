package io.quorate.sagasoak;

import io.quorate.harness.Command;
import io.quorate.harness.MySql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Three MySQL servers with single-primary Group Replication. */
final class GroupReplication implements ReplicatedDatabase {
  private final MySqlNodes nodes;
  private int primary;

  GroupReplication(Path directory) {
    nodes = new MySqlNodes(MySql.Product.MYSQL, directory, System.getProperty("user.name"));
  }

  @Override
  public void start() throws Exception {
    String unused = nodes.command(0).with("--initialize-insecure").runSuccessfully();
    // Without this file, each copy generates its own server UUID.
    Files.delete(nodes.data(0).resolve("auto.cnf"));
    for (int node = 1; node < MySqlNodes.COUNT; node++) {
      unused = Command.of("cp", "-R", nodes.data(0), nodes.data(node)).runSuccessfully();
    }
    for (int node = 0; node < MySqlNodes.COUNT; node++) {
      startNode(node);
    }
    nodes.admin(0).execute("set global group_replication_bootstrap_group = on");
    for (int node = 0; node < MySqlNodes.COUNT; node++) {
      Sql admin = nodes.admin(node);
      admin.execute("start group_replication");
      admin.execute("set global group_replication_bootstrap_group = off");
      nodes.server(node).awaitReady(() -> isMember(admin, "member_state = 'ONLINE'"));
    }
    awaitPrimary(0);
    nodes.createDatabase();
  }

  private void startNode(int node) throws Exception {
    nodes.start(
        node,
        "--mysqlx=OFF",
        "--report-host=127.0.0.1",
        "--server-id=" + (node + 1),
        "--gtid-mode=ON",
        "--enforce-gtid-consistency=ON",
        "--plugin-load-add=group_replication.so",
        // This stack uses the SQL port; the default one would listen on all interfaces.
        "--group-replication-communication-stack=MYSQL",
        "--group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
        "--group-replication-start-on-boot=OFF",
        "--group-replication-consistency=BEFORE_ON_PRIMARY_FAILOVER",
        "--group-replication-recovery-get-public-key=ON",
        // An election chooses the surviving node with the highest number.
        "--group-replication-member-weight=" + (50 + node),
        "--group-replication-local-address=127.0.0.1:" + nodes.ports().get(node),
        "--group-replication-group-seeds=" + MySqlNodes.addresses(nodes.ports()));
    try (Connection connection = nodes.admin(node).source().getConnection()) {
      Sql.execute(connection, "set sql_log_bin = 0");
      Sql.execute(connection, "create user recovery identified by 'recovery'");
      Sql.execute(
          connection,
          "grant replication slave, connection_admin, backup_admin, group_replication_stream"
              + " on *.* to recovery");
      Sql.execute(
          connection,
          "change replication source to source_user = 'recovery', source_password = 'recovery'"
              + " for channel 'group_replication_recovery'");
    }
  }

  /** Promotes node 1. Idle connections stay on the old primary, which becomes read-only. */
  void switchOver() throws Exception {
    String uuid = nodes.admin(1).strings("select @@server_uuid").getFirst();
    nodes.admin(primary).execute("select group_replication_set_as_primary('" + uuid + "', 3)");
    awaitPrimary(1);
  }

  void killPrimary() throws Exception {
    nodes.server(primary).kill();
    awaitPrimary(2);
  }

  private void awaitPrimary(int node) throws Exception {
    nodes
        .server(node)
        .awaitReady(
            () -> isMember(nodes.admin(node), "member_role = 'PRIMARY' and not @@read_only"));
    primary = node;
  }

  private static boolean isMember(Sql admin, String condition) throws SQLException {
    String self = "performance_schema.replication_group_members where member_id = @@server_uuid";
    return admin.count(self + " and " + condition) == 1;
  }

  @Override
  public int writerPort(int instance) {
    return nodes.ports().get(primary);
  }

  @Override
  public String directUrl() {
    return url(nodes.ports().get(primary));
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
