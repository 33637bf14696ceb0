package io.quorate.gateway.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureServerCredentials;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An open stream must not retain the route table and the descriptors that it began with. */
@Tag("long")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SubscriberMemoryTest {
  private static final int SUBSCRIBERS = 200;
  private static final String FILE =
      """
      cors: ['https://shop.example']
      request_id: x-request-id
      services:
        - name: shop.Shop
          to: 127.0.0.1:%1$s
          timeout: none
          rules: [{method: WatchItems, subscription: true}]
        - {name: large.Api, to: '127.0.0.1:%1$s', timeout: none, descriptors: large.pb}
      routes: [{name: chat, path: /chat, to: '%2$s', timeout: none}]
      """;

  @ParameterizedTest
  @EnumSource
  void subscribers_that_each_arrive_after_a_reload_take_at_most_30_kb(
      Pod.Transport transport, @TempDir Path files) throws Exception {
    LargeApi.writeTo(files);
    try (Pod pod = new Pod(InsecureServerCredentials.create());
        var gateway = new MeasuredGateway(files, yaml(pod))) {
      subscribeAfterReloads(gateway, pod, transport, 10);
      long before = gateway.usage().heapBytes();

      subscribeAfterReloads(gateway, pod, transport, SUBSCRIBERS);

      long bytesEach = (gateway.usage().heapBytes() - before) / SUBSCRIBERS;
      System.out.printf("%s: %d bytes per subscriber%n", transport, bytesEach);
      pod.assertSubscribersReceiveMessages();
      assertThat(bytesEach).as("bytes per subscriber").isLessThanOrEqualTo(30_000);
    }
  }

  private static void subscribeAfterReloads(
      MeasuredGateway gateway, Pod pod, Pod.Transport transport, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertThat(gateway.reload(yaml(pod))).isEqualTo("accepted");
      pod.subscribe(gateway, transport);
    }
  }

  private static String yaml(Pod pod) {
    return FILE.formatted(pod.grpc.port(), pod.http.url());
  }
}
