package io.quorate.gateway;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** The example in the Javadoc of {@link Gateway}. */
final class GatewayExample {
  private GatewayExample() {}

  static Gateway serve(ServiceDescriptor greeter, Channel channel) throws IOException {
    Gateway gateway =
        Gateway.builder()
            .listen(new InetSocketAddress("localhost", 8080))
            .timeout(Duration.ofSeconds(30))
            .service(greeter, channel)
            .start();
    return gateway;
  }
}
