package io.quorate.etcd;

import static io.quorate.etcd.Client.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.PutRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class EtcdFakeTest {
  private static final int LEASES = 250;

  @Test
  void leases_expire_exactly_when_the_clock_reaches_their_ttl() throws Exception {
    try (EtcdFake etcd = EtcdFake.start();
        Client client = new Client(etcd.channel())) {
      for (int i = 0; i < LEASES; i++) {
        client
            .keys()
            .put(
                PutRequest.newBuilder()
                    .setKey(bytes("key" + i))
                    .setLease(client.lease(10))
                    .build());
      }
      long renewed = client.lease(10);
      etcd.advance(Duration.ofMillis(9_999));
      assertThat(client.get("key0")).isNotNull();
      var stream = LeaseGrpc.newBlockingV2Stub(client.channel).leaseKeepAlive();
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(renewed).build());
      assertThat(stream.read().getTTL()).isEqualTo(10);

      etcd.advance(Duration.ofMillis(1));
      assertThat(client.get("key" + (LEASES - 1))).isNull();
      assertThat(
              client.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
          .hasSize(1);
      assertThatThrownBy(() -> etcd.advance(Duration.ofNanos(-1)))
          .hasMessage("time: PT-0.000000001S (expected: >= 0)");
    }
  }
}
