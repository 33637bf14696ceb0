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
 * A JUnit extension that provides a temporary {@link EtcdCluster}. In a static field, it starts one
 * cluster for all tests of the class and its {@code Nested} classes, and heals and clears it before
 * each test. In an instance field, it starts a new cluster for each test.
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
   * Returns an extension that starts a temporary cluster of the given size.
   *
   * @param nodes the number of nodes; see {@link EtcdCluster#start(int)}
   */
  public static EtcdExtension of(int nodes) {
    return new EtcdExtension(nodes);
  }

  /**
   * Returns the running cluster.
   *
   * @throws IllegalStateException if the extension has not started the cluster yet
   */
  public EtcdCluster cluster() {
    EtcdCluster running = cluster;
    if (running == null) {
      throw new IllegalStateException(
          "the etcd cluster is not started; use it only while a test is running");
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
