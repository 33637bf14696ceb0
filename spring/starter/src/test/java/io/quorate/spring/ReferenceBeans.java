package io.quorate.spring;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.runtime.RuntimeConfig;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;

/** The beans that the Spring Boot reference quotes. */
final class ReferenceBeans {
  @Bean
  @LogDataSource
  DataSource orders(@Value("${orders.url}") String url) {
    var pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    return pool;
  }

  @Bean
  RuntimeConfig runtimeConfig() {
    return RuntimeConfig.defaults().withRecoveriesMax(16);
  }
}
