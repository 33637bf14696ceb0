package io.quorate.etcd.junit;

import io.quorate.etcd.EtcdCluster;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives tests a cluster. In a static field it starts once for all tests of the class and its {@code
 * Nested} classes, and is healed and emptied before each test. In an instance field each test has a
 * cluster of its own.
 *
 * <pre>{@code
 * @RegisterExtension static final EtcdExtension ETCD = EtcdExtension.of(3);
 *
 * @Test
 * void a_client_survives_the_loss_of_a_node() {
 *   EtcdCluster cluster = ETCD.cluster();
 *   cluster.kill(cluster.leader());
 * }
 * }</pre>
 */
public final class EtcdExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final int nodes;
  private @Nullable EtcdCluster cluster;

  /** The ids of the running test classes that share the cluster: one, and those nested in it. */
  private final Set<String> classes = new HashSet<>();

  private EtcdExtension(int nodes) {
    this.nodes = nodes;
  }

  /**
   * A cluster whose data ends with it.
   *
   * @param nodes see {@link EtcdCluster#start(int)}
   */
  public static EtcdExtension of(int nodes) {
    return new EtcdExtension(nodes);
  }

  /** The running cluster. */
  public EtcdCluster cluster() {
    EtcdCluster running = cluster;
    if (running == null) {
      throw new IllegalStateException("cluster: not started (expected: during a test)");
    }
    return running;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    if (classes.isEmpty()) {
      cluster = EtcdCluster.start(nodes);
    }
    classes.add(context.getUniqueId());
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    if (!classes.isEmpty()) {
      cluster().heal();
      cluster().clear();
    } else {
      cluster = EtcdCluster.start(nodes);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    closeUnlessShared();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    classes.remove(context.getUniqueId());
    closeUnlessShared();
  }

  private void closeUnlessShared() {
    if (classes.isEmpty() && cluster != null) {
      cluster.close();
    }
  }
}
