package airline;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The service that owns the seats. */
@SpringBootApplication
public class AirlineApplication {
  public static void main(String[] args) {
    start(args);
  }

  /** Starts the service with {@code airline.properties}. */
  public static ConfigurableApplicationContext start(String... args) {
    return new SpringApplicationBuilder(AirlineApplication.class)
        .properties("spring.config.name=airline")
        .run(args);
  }
}
