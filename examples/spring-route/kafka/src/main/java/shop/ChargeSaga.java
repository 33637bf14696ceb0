package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaTemplate;
import shop.ChargeListeners.Order;

/** Sends the request that {@link ChargeListeners} handles. Runs in the saga's application. */
@Configuration
class ChargeSaga {
  @Bean
  SagaDefinition<Order> payment(KafkaTemplate<String, byte[]> kafka) {
    Step.Work<Order> send =
        (call, order) -> {
          byte[] body = Codec.json(Order.class).encode(order);
          var request = new ProducerRecord<>("charge-requests", order.id(), body);
          TxHeaders.render(call.branch())
              .forEach((name, value) -> request.headers().add(name, value.getBytes(UTF_8)));
          kafka.send(request).get();
        };
    var charge = Step.on(Order.class).pivotRequest("charge", Void.class, send);
    return SagaDefinition.named("payment", 1, Order.class).then(charge).build();
  }
}
