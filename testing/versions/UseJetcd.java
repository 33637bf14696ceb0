import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.GetOption;
import io.quorate.registry.Instance;
import io.quorate.registry.JetcdAddress;
import io.quorate.registry.Registry;

/** Registers with the settings of a jetcd client, which then reads the registration. */
final class UseJetcd {
  private UseJetcd() {}

  static void run(Etcd etcd) throws Exception {
    ClientBuilder builder =
        Client.builder().endpoints(etcd.url()).namespace(ByteSequence.from("/shop/", UTF_8));
    try (Registry registry = Registry.connect(JetcdAddress.of(builder));
        Client client = builder.build()) {
      registry.register(Instance.of("stock", "127.0.0.1")).published().join();
      ByteSequence prefix = ByteSequence.from("quorate/v1/services/stock/", UTF_8);
      GetOption all = GetOption.builder().isPrefix(true).build();
      long keys = client.getKVClient().get(prefix, all).join().getCount();
      Application.expect(keys == 1, keys + " keys");
    }
  }
}
