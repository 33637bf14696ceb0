package payouts;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** Starts the application, which requires the bank's URL. */
@SpringBootApplication
public class PayoutApplication {
  public static void main(String[] args) {
    SpringApplication.run(PayoutApplication.class, args);
  }

  /** The URL has no default, so that the example cannot reach a real bank by accident. */
  @Bean
  Bank bank(RestClient.Builder builder, @Value("${bank.url}") String url) {
    return new Bank(builder.baseUrl(url).build());
  }
}
