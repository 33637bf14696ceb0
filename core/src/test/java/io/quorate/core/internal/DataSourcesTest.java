package io.quorate.core.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.SQLTransientConnectionException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

final class DataSourcesTest {
  @Test
  void a_masked_failure_is_still_an_outage() {
    var pool =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) -> {
                  throw new SQLTransientConnectionException(
                      "no connection to jdbc:postgresql://127.0.0.1/shop?password=hunter2");
                });

    assertThatThrownBy(() -> DataSources.connect(pool).close())
        .isInstanceOf(SQLTransientConnectionException.class)
        .hasMessageNotContaining("hunter2");
  }
}
