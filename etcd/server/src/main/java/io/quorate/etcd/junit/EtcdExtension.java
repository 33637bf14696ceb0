package io.quorate.etcd.junit;

import io.quorate.etcd.EtcdCluster;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives tests a cluster. In a static field it starts once for all tests of the class; before each
 * test it is healed and emptied. In another field each test has a cluster of its own.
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
  private boolean isShared;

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
    isShared = true;
    cluster = EtcdCluster.start(nodes);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    if (isShared) {
      cluster().heal();
      cluster().clear();
    } else {
      cluster = EtcdCluster.start(nodes);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (!isShared) {
      cluster().close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    cluster().close();
  }
}
