package shipping;

import java.util.List;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A shop that stores orders, and ships them through a queue. */
@SpringBootApplication
public class ShippingApplication {
  public static void main(String[] args) {
    SpringApplication.run(ShippingApplication.class, args);
  }

  /** Places an order for each {@code --order=ID} on the command line. */
  @Bean
  ApplicationRunner placeOrders(Checkout checkout) {
    return arguments -> {
      List<String> ids = arguments.getOptionValues("order");
      if (ids != null) {
        for (String id : ids) {
          checkout.place(id);
        }
      }
    };
  }
}
