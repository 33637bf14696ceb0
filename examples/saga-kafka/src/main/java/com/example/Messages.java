package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.remote.BranchReply;
import io.quorate.core.tx.remote.MalformedHeaderException;
import io.quorate.core.tx.remote.TxHeaders;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The topics and message formats. A request carries its step in {@link TxHeaders}. */
public final class Messages {
  public static final String ORDERS = "orders";
  public static final String REQUESTS = "payment-requests";
  public static final String REPLIES = "payment-replies";
  public static final List<String> TOPICS = List.of(ORDERS, REQUESTS, REPLIES);

  private Messages() {}

  public static ProducerRecord<String, byte[]> order(Order order) {
    return new ProducerRecord<>(ORDERS, order.id(), Order.JSON.encode(order));
  }

  public static ProducerRecord<String, byte[]> request(BranchRef branch, Order order) {
    var message = new ProducerRecord<>(REQUESTS, branch.tx().value(), Order.JSON.encode(order));
    TxHeaders.render(branch)
        .forEach((name, value) -> message.headers().add(name, value.getBytes(UTF_8)));
    return message;
  }

  static ProducerRecord<String, byte[]> reply(BranchRef branch, BranchReply reply) {
    return new ProducerRecord<>(REPLIES, branch.tx().value(), reply.encode());
  }

  static Order readOrder(ConsumerRecord<String, byte[]> message) {
    return Order.JSON.decode(orEmpty(message.value()));
  }

  static BranchRef readBranch(ConsumerRecord<String, byte[]> message)
      throws MalformedHeaderException {
    return TxHeaders.parse(name -> headers(message, name));
  }

  public static BranchReply readReply(ConsumerRecord<String, byte[]> message) {
    return BranchReply.decode(orEmpty(message.value()));
  }

  private static List<String> headers(ConsumerRecord<String, byte[]> message, String name) {
    return StreamSupport.stream(message.headers().headers(name).spliterator(), false)
        .map(header -> new String(orEmpty(header.value()), UTF_8))
        .toList();
  }

  private static byte[] orEmpty(byte[] bytes) {
    return bytes == null ? new byte[0] : bytes;
  }
}
