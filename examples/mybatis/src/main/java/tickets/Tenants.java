package tickets;

import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import java.util.List;
import java.util.function.Supplier;

/** Routes the current thread to a tenant's database for the duration of a call. */
final class Tenants {
  /** The data sources whose barriers belong to this service, apart from the primary one. */
  static final List<String> ALL = List.of("north", "south");

  private Tenants() {}

  static <T> T call(String tenant, Supplier<T> work) {
    DynamicDataSourceContextHolder.push(tenant);
    try {
      return work.get();
    } finally {
      DynamicDataSourceContextHolder.poll();
    }
  }

  static void run(String tenant, Runnable work) {
    DynamicDataSourceContextHolder.push(tenant);
    try {
      work.run();
    } finally {
      DynamicDataSourceContextHolder.poll();
    }
  }
}
