package shipping;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.jta.JtaTransactions;
import jakarta.annotation.PreDestroy;
import jakarta.jms.XAJMSContext;
import javax.sql.DataSource;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.boot.artemis.autoconfigure.ArtemisProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Makes Quorate the transaction manager of JPA, {@code JmsTemplate} and the JMS listeners. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ArtemisProperties.class)
class JtaConfiguration {
  private final HikariDataSource pool;
  private final HikariDataSource logPool;
  private final ActiveMQXAConnectionFactory broker;

  JtaConfiguration(DataSourceProperties database, ArtemisProperties artemis) {
    var pools = database.initializeDataSourceBuilder().type(HikariDataSource.class);
    pool = pools.build();
    pool.setMaximumPoolSize(16);
    logPool = pools.build();
    logPool.setMaximumPoolSize(4);
    broker =
        new ActiveMQXAConnectionFactory(
            artemis.getBrokerUrl(), artemis.getUser(), artemis.getPassword());
  }

  @Bean
  JoinableLog transactionLog() {
    return JdbcTransactionLog.open(JdbcLogConfig.builder(logPool).createTables(true).build());
  }

  @Bean
  Participant database() {
    return Participant.postgres("orders", pool);
  }

  @Bean
  TwoPhaseCoordinator coordinator(JoinableLog log, Participant database) {
    var queue =
        Participant.resource("broker", broker::createXAContext, XAJMSContext::getXAResource);
    return TwoPhaseCoordinator.share(log, "shop", database, queue);
  }

  @Bean
  JtaTransactions jta(TwoPhaseCoordinator coordinator) {
    return JtaTransactions.of(coordinator);
  }

  @Bean
  JtaTransactionManager transactionManager(JtaTransactions jta) {
    return new JtaTransactionManager(jta, jta);
  }

  @Bean
  DataSource dataSource(JtaTransactions jta, Participant database) {
    return jta.dataSource(database);
  }

  @Bean(destroyMethod = "stop")
  JmsPoolXAConnectionFactory connectionFactory(JtaTransactions jta) {
    var enlisting = new JmsPoolXAConnectionFactory();
    enlisting.setConnectionFactory(broker);
    enlisting.setTransactionManager(jta);
    return enlisting;
  }

  @PreDestroy
  void close() {
    broker.close();
    pool.close();
    logPool.close();
  }
}
