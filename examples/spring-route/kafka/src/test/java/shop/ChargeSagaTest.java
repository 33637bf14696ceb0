package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AutoConfigureSagas;
import io.quorate.spring.Sagas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import shop.ChargeListeners.Order;

/** Runs the request step and both listeners. The test delivers their messages, without a broker. */
@SpringBootTest(
    classes = {ChargeSaga.class, ChargeSagaTest.Beans.class},
    properties = {"logging.level.root=error", "spring.main.banner-mode=off"})
@ImportAutoConfiguration(KafkaAutoConfiguration.class)
@AutoConfigureSagas
class ChargeSagaTest {
  static class Beans {
    @Bean
    MockProducer<String, byte[]> producer() {
      return new MockProducer<>(true, null, new StringSerializer(), new ByteArraySerializer()) {
        @Override
        public void close(Duration timeout) {
          // The template closes its producer after each message.
        }
      };
    }

    @Bean
    KafkaTemplate<String, byte[]> kafka(MockProducer<String, byte[]> producer) {
      return new KafkaTemplate<>(() -> producer);
    }
  }

  @Autowired Sagas sagas;
  @Autowired TestSagas clock;
  @Autowired MockProducer<String, byte[]> producer;
  @Autowired KafkaTemplate<String, byte[]> kafka;

  @Test
  void an_order_is_charged_after_half_an_hour_of_error_replies() throws Exception {
    var repaired = clock.now().plus(Duration.ofMinutes(30));
    List<Order> charged = new ArrayList<>();
    ChargeListeners.Payments payments =
        (ref, order) -> {
          if (clock.now().isBefore(repaired)) {
            throw new IllegalStateException("database unavailable");
          }
          charged.add(order);
        };
    var order = new Order("1", 40);

    sagas.start(sagas.definition("payment", Order.class), "1", order);
    while (sagas.outcome("1").orElseThrow() instanceof Outcome.Pending) {
      deliver(payments);
      clock.advance(Duration.ofSeconds(1));
    }

    assertThat(sagas.outcome("1")).containsInstanceOf(Outcome.Done.class);
    assertThat(charged).containsExactly(order);
  }

  @Test
  void a_new_consumer_group_reads_the_messages_sent_before_it_joined(
      @Autowired ConsumerFactory<?, ?> consumers) {
    assertThat(consumers.getConfigurationProperties())
        .containsEntry(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
  }

  private void deliver(ChargeListeners.Payments payments) throws Exception {
    var messages = producer.history();
    producer.clear();
    for (var sent : messages) {
      if (sent.topic().equals("charge-replies")) {
        new ChargeListeners.Replies(sagas).onReply(sent.value());
      } else {
        var request = new ConsumerRecord<>(sent.topic(), 0, 0, sent.key(), sent.value());
        sent.headers().forEach(request.headers()::add);
        new ChargeListeners.Requests(payments, kafka).onRequest(request);
      }
    }
  }
}
