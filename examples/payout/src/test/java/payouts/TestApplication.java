package payouts;

import java.io.IOException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Points the application at the mock bank. */
@Configuration
class TestApplication {
  @Bean
  MockBank mockBank() throws IOException {
    return new MockBank();
  }

  @Bean
  DynamicPropertyRegistrar bankProperties(MockBank bank) {
    return properties -> properties.add("bank.url", bank::url);
  }
}
