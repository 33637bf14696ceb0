import io.quorate.etcd.EtcdNode;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;

/** Starts the embedded etcd and registers in it. */
final class UseEmbeddedEtcd {
  private UseEmbeddedEtcd() {}

  static void run() throws Exception {
    try (EtcdNode node = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(node.endpoint().toString()))) {
      registry.register(Instance.of("stock", "127.0.0.1")).published().join();
      registry.view("stock").when(now -> !now.serving().isEmpty()).join();
    }
  }
}
