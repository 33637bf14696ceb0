package io.quorate.compatibility.stored;

import javax.sql.DataSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Starts Spring Boot applications with the starter, and without a web server. */
public final class SpringApplications {
  private SpringApplications() {}

  /** Starts an application with the given beans on a database. */
  public static ConfigurableApplicationContext start(DataSource source, Class<?> beans) {
    return new SpringApplicationBuilder(beans)
        .properties(
            "spring.main.banner-mode=off",
            "spring.main.web-application-type=none",
            "spring.cloud.inetutils.ignored-interfaces=.*",
            "quorate.registry.enabled=false",
            "quorate.barrier.retention=36500d")
        .initializers(context -> {
          var registry = (GenericApplicationContext) context;
          registry.registerBean(DataSource.class, () -> source);
          registry.registerBean(
              "transactionManager",
              JdbcTransactionManager.class,
              () -> new JdbcTransactionManager(source));
        })
        .run();
  }
}
