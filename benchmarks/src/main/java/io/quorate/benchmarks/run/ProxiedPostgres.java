package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.Database;
import java.sql.SQLException;

/**
 * A PostgreSQL server whose databases are reached through a proxy. A subject gets only the proxy's
 * address, so all of its connections pass through it.
 *
 * @param proxyPort the port on loopback that forwards to the server
 */
public record ProxiedPostgres(PostgresServer server, int proxyPort) implements DatabaseServer {
  @Override
  public Database create(String name) throws SQLException {
    Database direct = server.create(name);
    return new Database(
        direct.url().replace(":" + server.port() + "/", ":" + proxyPort + "/"),
        direct.user(),
        direct.serverPids());
  }

  @Override
  public void drop(String name) throws SQLException {
    server.drop(name);
  }
}
