package com.example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.web.SecurityFilterChain;

/** Anyone can order, but the console and the Actuator are for the operator. */
@Configuration
class Security {
  @Bean
  SecurityFilterChain access(HttpSecurity http) throws Exception {
    return http.authorizeHttpRequests(requests ->
            requests
                .requestMatchers("/orders/**", "/actuator/health/**", "/error")
                .permitAll()
                .anyRequest()
                .hasRole("OPERATOR")) // A login is not enough once customers have one.
        .httpBasic(Customizer.withDefaults())
        .sessionManagement(
            sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
        .csrf(csrf -> csrf.disable()) // Every change needs a JSON body, which no form can send.
        .build();
  }

  @Bean
  UserDetailsService users(@Value("${shop.operator-password}") String password) {
    return name -> {
      if (!name.equals("operator")) {
        throw new UsernameNotFoundException(name);
      }
      return User.withUsername(name).password("{noop}" + password).roles("OPERATOR").build();
    };
  }
}
