package com.example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** Takes orders, and has them paid by a saga. */
@SpringBootApplication
public class OrdersApplication {
  public static void main(String[] args) {
    SpringApplication.run(OrdersApplication.class, args);
  }

  @Bean
  Payments payments(RestClient.Builder http, @Value("${shop.service-password}") String password) {
    http.defaultHeaders(headers -> headers.setBasicAuth("orders", password));
    return HttpServiceProxyFactory.builderFor(RestClientAdapter.create(http.build()))
        .build()
        .createClient(Payments.class);
  }
}
