package io.quorate.etcdsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.quorate.etcd.EtcdCluster;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Timeout(300)
class JetcdTest {
  @Test
  void jetcd_resumes_its_watcher_when_a_killed_node_returns() throws Exception {
    ByteSequence key = ByteSequence.from("key", UTF_8);
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    try (EtcdCluster cluster = EtcdCluster.start(1);
        Client client = Client.builder().endpoints(cluster.endpoints().getFirst()).build()) {
      client.getKVClient().put(key, key).get();
      client
          .getWatchClient()
          .watch(key, WatchOption.builder().withRevision(1).build(), responses::add);
      assertThat(responses.take().getEvents()).hasSize(1);
      cluster.kill(1);
      cluster.restart(1);
      cluster.clear();
      assertThat(responses.take().getEvents())
          .extracting(WatchEvent::getEventType)
          .containsExactly(WatchEvent.EventType.DELETE);
    }
  }
}
