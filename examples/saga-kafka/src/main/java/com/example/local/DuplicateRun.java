package com.example.local;

import static com.example.local.Databases.sql;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.Clients;
import com.example.Listener;
import com.example.Messages;
import com.example.Order;
import com.example.PaymentService;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Publishes one payment request, and kills its consumer between the database commit and the offset
 * commit. Kafka then delivers the same record to the next consumer of the group.
 */
@SuppressWarnings("try") // The services only need to run while the block does.
public record DuplicateRun(String brokers, Admin admin, Databases databases) {
  private static final String HANDLED = "handled ";

  public static void main(String[] args) throws Exception {
    var broker = Broker.format();
    try (var kafka = broker.start();
        var databases = new Databases();
        var admin = broker.admin()) {
      broker.createTopics();
      var run = new DuplicateRun(broker.address(), admin, databases);
      List<String> deliveries = new CopyOnWriteArrayList<>();
      run.publish();
      run.killFirstConsumer(deliveries);
      run.runSecondConsumer(deliveries);
      run.audit(deliveries);
    }
  }

  private void publish() throws Exception {
    var order = new Order("order-1", 1, "lamp", 40_00);
    var branch =
        new BranchRef(
            new TxId(order.id()), "charge", Phase.TRY, 1, new Epoch("orders", 1), Instant.now());
    try (var producer = Clients.producer(brokers)) {
      var stored = producer.send(Messages.request(branch, order)).get();
      System.out.println("published one charge as " + stored);
    }
  }

  /** Runs in the first consumer's process. It never returns, so the offset is not committed. */
  static Listener.Handler stallAfterHandling(Listener.Handler handler) {
    return message -> {
      handler.handle(message);
      System.out.println(HANDLED + position(message));
      new CountDownLatch(1).await();
    };
  }

  private void killFirstConsumer(List<String> deliveries) throws Exception {
    try (var first = new Child("stalling", brokers, databases.url("payments"))) {
      Await.until("the charge has been handled", () -> first.countLogLines(HANDLED) > 0);
      first.kill();
      first.logLines(HANDLED).forEach(line -> deliveries.add(line.substring(HANDLED.length())));
    }
    report("consumer 1", deliveries.getLast());
    System.out.println("killed consumer 1 before its offset commit");
  }

  private void runSecondConsumer(List<String> deliveries) throws Exception {
    try (var second =
        new PaymentService(
            brokers,
            databases.url("payments"),
            handler ->
                message -> {
                  deliveries.add(position(message));
                  handler.handle(message);
                })) {
      Await.until("the offset is committed", () -> !committedOffsets().isEmpty());
    }
    report("consumer 2", deliveries.getLast());
  }

  private void report(String consumer, String position) throws Exception {
    System.out.println(
        consumer
            + " handled "
            + position
            + ": ledger "
            + ledger()
            + ", committed offsets "
            + committedOffsets());
  }

  /** The handler draws a new random receipt each time, so equal receipts come from the barrier. */
  private void audit(List<String> deliveries) throws Exception {
    List<String> receipts = new CopyOnWriteArrayList<>();
    try (var replies =
        new Listener(brokers, "audit", Messages.REPLIES, reply -> receipts.add(resultOf(reply)))) {
      Await.until("each delivery has a reply", () -> receipts.size() >= deliveries.size());
    }
    require("deliveries", deliveries.size(), 2);
    require("distinct records", Set.copyOf(deliveries).size(), 1);
    require("replies", receipts.size(), 2);
    require("distinct receipts", Set.copyOf(receipts).size(), 1);
    require("ledger rows", ledger().size(), 1);
  }

  private static String resultOf(ConsumerRecord<String, byte[]> reply) {
    return new String(((Verdict.Ok) Messages.readReply(reply).verdict()).result(), UTF_8);
  }

  private static void require(String name, int actual, int expected) {
    System.out.println(name + ": " + actual);
    if (actual != expected) {
      throw new IllegalStateException(name + ": " + actual + " (expected: " + expected + ")");
    }
  }

  private List<String> ledger() throws Exception {
    return sql(databases.payments, "select cents from ledger order by entry");
  }

  /** Returns the group's offsets in the partitions from which it has consumed a record. */
  private List<Long> committedOffsets() throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        admin.listConsumerGroupOffsets(Messages.REQUESTS).partitionsToOffsetAndMetadata().get();
    return offsets.values().stream()
        .map(OffsetAndMetadata::offset)
        .filter(next -> next > 0)
        .toList();
  }

  private static String position(ConsumerRecord<String, byte[]> message) {
    return message.topic() + "-" + message.partition() + "@" + message.offset();
  }
}
