package com.example;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.BranchReply;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;

/** The participant: charges and refunds accounts, and replies to every request. */
public final class PaymentService implements AutoCloseable {
  private final Barrier barrier = Barrier.postgres();
  private final HikariDataSource database;
  private final Producer<String, byte[]> producer;
  private final Listener requests;

  public PaymentService(String brokers, String jdbcUrl) {
    this(brokers, jdbcUrl, UnaryOperator.identity());
  }

  /** Starts the service with a decorator around its handler, for example to log each delivery. */
  public PaymentService(String brokers, String jdbcUrl, UnaryOperator<Listener.Handler> decorator) {
    database = Clients.database(jdbcUrl);
    producer = Clients.producer(brokers);
    requests =
        new Listener(
            brokers, Messages.REQUESTS, Messages.REQUESTS, decorator.apply(this::onRequest));
  }

  private void onRequest(ConsumerRecord<String, byte[]> message) throws Exception {
    BranchRef branch = Messages.readBranch(message);
    Order order = Messages.readOrder(message);
    SqlChanges work =
        switch (branch.phase()) {
          case TRY ->
              book(order, -order.cents())
                  .answering(Codec.string().encode("receipt-" + UUID.randomUUID()));
          case CANCEL -> book(order, order.cents());
          case CONFIRM -> SqlChanges.none();
        };
    // A repeated request changes nothing, and gets the stored result or refusal.
    BranchReply reply = BranchReply.of(branch, () -> barrier.execute(database, branch, work));
    producer.send(Messages.reply(branch, reply)).get();
  }

  private static SqlChanges book(Order order, long cents) {
    String update = "update account set cents = cents + ? where id = ? and cents + ? >= 0";
    String insert = "insert into ledger (order_id, account, cents) values (?, ?, ?)";
    return SqlChanges.change(update, cents, order.account(), cents)
        .orRefuse("payment declined")
        .then(insert, order.id(), order.account(), cents);
  }

  @Override
  public void close() throws InterruptedException {
    try (database;
        producer) {
      requests.close();
    }
  }
}
