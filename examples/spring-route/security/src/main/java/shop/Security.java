package shop;

import io.quorate.core.tx.remote.http.TxConsole;
import java.security.Principal;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@Configuration
class Security {
  @Bean
  SecurityFilterChain operators(HttpSecurity http) throws Exception {
    return http.securityMatcher("/quorate/console/**", "/actuator/sagas/**")
        .authorizeHttpRequests(requests -> requests.anyRequest().hasRole("OPERATOR"))
        .httpBasic(Customizer.withDefaults())
        .csrf(csrf -> csrf.disable())
        .build();
  }

  @Bean
  TxConsole.Authorizer authorizer() {
    return caller -> caller.principal().map(Principal::getName);
  }
}
