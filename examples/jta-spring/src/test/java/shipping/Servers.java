package shipping;

import static org.assertj.core.api.Assertions.assertThat;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.util.List;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.springframework.jdbc.core.JdbcTemplate;

/** PostgreSQL and a persistent Artemis broker, both on loopback. */
final class Servers implements AutoCloseable {
  private final EmbeddedPostgres postgres;
  private final Path journal;
  final JdbcTemplate sql;
  ActiveMQServer broker;

  Servers(Path journal) throws Exception {
    this(journal, 0);
  }

  /** Starts both servers, with PostgreSQL on the given port, or on any free port for 0. */
  Servers(Path journal, int databasePort) throws Exception {
    this.journal = journal;
    postgres =
        EmbeddedPostgres.builder()
            .setPort(databasePort)
            .setLocaleConfig("locale", "C")
            .setServerConfig("max_prepared_transactions", "64")
            .start();
    sql = new JdbcTemplate(postgres.getPostgresDatabase());
    startBroker();
  }

  /** Loads the journal into a new broker, which accepts no clients before {@link #listen}. */
  void startBroker() throws Exception {
    // In broker.xml: redelivery-delay, redelivery-delay-multiplier, max-redelivery-delay and
    // dead-letter-address.
    var redelivery =
        new AddressSettings()
            .setRedeliveryDelay(1_000)
            .setRedeliveryMultiplier(2)
            .setMaxRedeliveryDelay(300_000)
            .setDeadLetterAddress(SimpleString.of("DLQ"));
    var config =
        new ConfigurationImpl()
            .setJournalType(JournalType.NIO)
            .setSecurityEnabled(false)
            .setJMXManagementEnabled(false)
            .setMaxDiskUsage(-1)
            .addAddressSetting("placed", redelivery)
            .addQueueConfiguration(QueueConfiguration.of("DLQ").setRoutingType(RoutingType.ANYCAST))
            .addQueueConfiguration(
                QueueConfiguration.of("placed").setRoutingType(RoutingType.ANYCAST));
    config.setBrokerInstance(journal.toFile());
    broker = ActiveMQServers.newActiveMQServer(config, true);
    broker.start();
  }

  /** Opens a port of the broker, or any free port for 0, and returns its number. */
  int listen(String name, int port) throws Exception {
    var acceptor = broker.getRemotingService().createAcceptor(name, "tcp://127.0.0.1:" + port);
    acceptor.start();
    return acceptor.getActualPort();
  }

  /** Returns the command line of an application instance. */
  String[] arguments(int brokerPort) {
    return new String[] {
      "--spring.datasource.url=" + postgres.getJdbcUrl("postgres", "postgres"),
      "--spring.artemis.broker-url=tcp://127.0.0.1:" + brokerPort + "?consumerWindowSize=0"
    };
  }

  List<String> orders() {
    return sql.queryForList("select id from purchase order by 1", String.class);
  }

  List<String> shipments() {
    return sql.queryForList("select purchase from shipment order by 1", String.class);
  }

  List<String> preparedInDatabase() {
    return sql.queryForList("select gid from pg_prepared_xacts", String.class);
  }

  List<Xid> preparedInBroker() {
    return broker.getResourceManager().getPreparedTransactions();
  }

  void assertSettled() {
    assertThat(preparedInBroker()).isEmpty();
    assertThat(broker.locateQueue("placed").getMessageCount()).isZero();
    assertThat(preparedInDatabase()).isEmpty();
    assertThat(shipments()).isEqualTo(orders());
  }

  @Override
  public void close() throws Exception {
    try (postgres) {
      broker.stop();
    }
  }
}
