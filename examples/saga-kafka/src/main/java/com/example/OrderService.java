package com.example;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.sql.SQLException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;

/** The orchestrator: starts a saga for each order, and passes the payment replies to it. */
public final class OrderService implements AutoCloseable {
  private final HikariDataSource database;
  private final HikariDataSource logPool;
  private final Producer<String, byte[]> producer;
  private final SagaDefinition<Order> saga;
  private final JdbcTransactionLog log;
  private final SagaCoordinator sagas;
  private final Listener orders;
  private final Listener replies;

  public OrderService(String brokers, String jdbcUrl) {
    database = Clients.database(jdbcUrl);
    // The log has its own pool, so that slow steps cannot take all of its connections.
    logPool = Clients.database(jdbcUrl);
    producer = Clients.producer(brokers);
    saga = new OrderSaga(producer, database).definition();
    log = JdbcTransactionLog.open(JdbcLogConfig.builder(logPool).build());
    sagas = SagaCoordinator.share(log, saga);
    orders = new Listener(brokers, Messages.ORDERS, Messages.ORDERS, this::onOrder);
    replies = new Listener(brokers, Messages.REPLIES, Messages.REPLIES, this::onReply);
  }

  /** Stores the order and starts its saga in one transaction. A duplicate changes nothing. */
  private void onOrder(ConsumerRecord<String, byte[]> message) throws SQLException {
    Order order = Messages.readOrder(message);
    String sql = "insert into orders (id) values (?) on conflict do nothing";
    try (var connection = database.getConnection();
        var insert = connection.prepareStatement(sql)) {
      connection.setAutoCommit(false);
      insert.setString(1, order.id());
      if (insert.executeUpdate() == 1) {
        sagas.startWithin(saga, new TxId(order.id()), order, connection);
      }
      connection.commit();
    }
  }

  /** Returns once the reply is durable. The coordinator ignores duplicate and outdated replies. */
  private void onReply(ConsumerRecord<String, byte[]> message) {
    var reply = Messages.readReply(message);
    if (!sagas.reply(reply)) {
      throw new IllegalArgumentException("key: " + reply.key() + " (expected: a saga in the log)");
    }
  }

  @Override
  public void close() throws InterruptedException {
    try (database;
        logPool;
        producer;
        log;
        sagas;
        replies) {
      orders.close();
    }
  }
}
