package tickets;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import jakarta.annotation.PostConstruct;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import lombok.RequiredArgsConstructor;
import lombok.extern.slf4j.Slf4j;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Creates and cleans each tenant's barrier. The starter maintains only the primary database's. */
@Slf4j
@Component
@EnableScheduling
@RequiredArgsConstructor
class TenantBarriers {
  private static final Duration RETENTION = Duration.ofDays(30);
  private static final int BATCH = 1_000;

  private final Barrier barrier;
  private final DataSource dataSource;
  private final Set<String> unprepared = new CopyOnWriteArraySet<>(Tenants.ALL);

  @PostConstruct
  @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
  void createTables() {
    for (String tenant : Set.copyOf(unprepared)) {
      try (Connection connection = poolOf(tenant).getConnection()) {
        barrier.createTable(connection);
        unprepared.remove(tenant);
      } catch (SQLException failure) {
        log.warn("barrier setup failed tenant={}", tenant, failure);
      }
    }
  }

  @Scheduled(initialDelay = 10, fixedDelay = 60, timeUnit = TimeUnit.MINUTES)
  void collect() {
    for (String tenant : Tenants.ALL) {
      try {
        int deleted;
        do {
          deleted = BarrierGc.of(barrier).collect(poolOf(tenant), RETENTION, BATCH);
        } while (deleted == BATCH);
      } catch (SQLException failure) {
        log.warn("barrier cleanup failed tenant={}", tenant, failure);
      }
    }
  }

  private DataSource poolOf(String tenant) throws SQLException {
    return dataSource.unwrap(DynamicRoutingDataSource.class).getDataSource(tenant);
  }
}
