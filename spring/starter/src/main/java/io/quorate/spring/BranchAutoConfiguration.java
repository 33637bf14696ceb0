package io.quorate.spring;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.internal.DataSources;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.Databases;
import io.quorate.spring.internal.SetupException;
import io.quorate.spring.internal.branch.BranchMethods;
import io.quorate.spring.internal.branch.BranchRunners;
import io.quorate.spring.internal.branch.MvcBranches;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.web.servlet.DispatcherServlet;

/**
 * Enables {@link Branch}, and provides a {@link Barrier} for the application's database. An
 * application that uses neither needs no barrier tables.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(DataSourceUtils.class)
public final class BranchAutoConfiguration {
  /** Creates the auto-configuration. Spring Boot calls this; applications need not. */
  public BranchAutoConfiguration() {}

  @Bean
  @Lazy
  @ConditionalOnMissingBean
  @DependsOnDatabaseInitialization
  Barrier quorateBarrier(DataSource dataSource, QuorateProperties properties) throws SQLException {
    return open(dataSource, properties);
  }

  private static Barrier open(DataSource dataSource, QuorateProperties properties)
      throws SQLException {
    String product = Databases.product(dataSource);
    String table = properties.barrier().table();
    Barrier barrier = StrictBinding.validated("quorate.barrier", () -> barrier(product, table));
    try (Connection connection = DataSources.connect(Databases.target(dataSource));
        Statement statement = connection.createStatement()) {
      if (requireNonNullElse(
              properties.barrier().initializeSchema(), properties.log().initializeSchema())
          .appliesTo(product)) {
        barrier.createTable(connection);
      }
      statement.execute("select 1 from %1$s, %1$s_mark where 1 = 0".formatted(table));
      if (!connection.getAutoCommit()) {
        connection.commit();
      }
      return barrier;
    } catch (SQLException failure) {
      if (!Databases.isMissingTable(failure)) {
        throw failure;
      }
      throw new SetupException(
          "The barrier's tables %1$s and %1$s_mark are missing.".formatted(table),
          "Set quorate.barrier.initialize-schema to always, or "
              + Databases.barrierMigration(product)
              + ".",
          failure);
    }
  }

  private static Barrier barrier(String product, String table) {
    return switch (product) {
      case "PostgreSQL" -> Barrier.postgres(table);
      case "H2" -> Barrier.h2(table);
      case "MariaDB" -> Barrier.mariaDb(table);
      case "MySQL" -> Barrier.mysql(table);
      default ->
          throw new SetupException(
              "database: %s (expected for the barrier: PostgreSQL, MySQL, MariaDB or H2)"
                  .formatted(product),
              "Define a Barrier bean only if this is one of those databases under another name. For"
                  + " any other database, see Quorate's"
                  + " docs/reference/versions.md#other-databases.",
              null);
    };
  }

  /**
   * Creates the runners of {@link Branch} methods. Barrier cleanup is disabled with {@link
   * TestSagas}, whose clock is in the past: after a cleanup, the barrier would reject its sagas as
   * too old.
   */
  @Bean
  @Lazy
  @DependsOnDatabaseInitialization
  BranchRunners quorateBranchRunners(ListableBeanFactory beans, QuorateProperties properties) {
    boolean isTest = beans.getBeanNamesForType(TestSagas.class).length > 0;
    return new BranchRunners(
        beans,
        dataSource -> {
          try {
            return open(dataSource, properties);
          } catch (SQLException failed) {
            throw new UncategorizedSQLException("opening the barrier", null, failed);
          }
        },
        isTest ? null : properties.barrier().retention());
  }

  /** The advisor needs an auto-proxy creator, even if the application has turned AOP off. */
  static final class AutoProxying implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Import(AutoProxying.class)
  static final class OfProxies {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BranchMethods quorateBranchMethods(ObjectProvider<BranchRunners> runners) {
      return new BranchMethods(runners);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor quorateBranchAdvisor(BranchMethods methods, BeanFactory beans) {
      return methods.advisor(beans);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(DispatcherServlet.class)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  static final class OfMvc {
    @Bean
    MvcBranches quorateMvcBranches(ConfigurableListableBeanFactory beans, BranchMethods methods) {
      return new MvcBranches(beans, methods);
    }

    @Bean
    FilterRegistrationBean<?> quorateBranchFilter(MvcBranches branches) {
      return branches.filter();
    }
  }
}
