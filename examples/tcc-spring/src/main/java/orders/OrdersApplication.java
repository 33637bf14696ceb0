package orders;

import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.tcc.Participant;
import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The service that owns the orders, and coordinates each booking. */
@SpringBootApplication
public class OrdersApplication {
  public static void main(String[] args) {
    start(args);
  }

  /** Starts the service with {@code orders.properties}. */
  public static ConfigurableApplicationContext start(String... args) {
    return new SpringApplicationBuilder(OrdersApplication.class)
        .properties("spring.config.name=orders")
        .run(args);
  }

  @Bean
  Participant<Booking, String> order(Orders orders) {
    return Participant.named("order", Booking.class, String.class).local(orders);
  }

  @Bean
  HttpParticipant airlineClient(@Value("${airline.url}") URI url) {
    return HttpParticipant.builder(url).contentType("application/json").build();
  }

  @Bean
  Participant<Seats, Integer> airline(HttpParticipant client) {
    return Participant.named("airline", Seats.class, Integer.class).http(client);
  }
}
