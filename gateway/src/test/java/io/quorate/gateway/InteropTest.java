package io.quorate.gateway;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.testing.integration.AbstractInteropTest;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs grpc-java's interoperability suite through the gateway. */
@Tag("integration")
@Timeout(300)
class InteropTest {
  /** These compare addresses or census contexts at both ends of one connection. */
  private static final Set<String> DIRECT_ONLY =
      Set.of("getServerAddressAndLocalAddressFromClient", "censusContextsPropagated");

  private static final class Suite extends AbstractInteropTest {
    private final int servicePort = Ports.reserve();
    private final Path file;
    private final String route;
    private @Nullable Gateway gateway;

    Suite(Path file, String route) {
      this.file = file;
      this.route = route;
    }

    @Override
    protected ServerBuilder<?> getServerBuilder() {
      return NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), servicePort))
          .maxInboundMessageSize(MAX_MESSAGE_SIZE);
    }

    @Override
    protected ManagedChannelBuilder<?> createChannelBuilder() {
      try {
        gateway =
            Shop.start(
                Files.writeString(
                    file,
                    "{listen: '127.0.0.1:0', limits: {message: 16MiB}, services: [%s]}"
                        .formatted(route.replace("TO", "to: '127.0.0.1:" + servicePort + "'"))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return NettyChannelBuilder.forAddress(gateway.address())
          .usePlaintext()
          .maxInboundMessageSize(MAX_MESSAGE_SIZE);
    }

    @Override
    protected boolean metricsExpected() {
      return false;
    }

    @Override
    protected int operationTimeoutMillis() {
      return 120_000;
    }

    /**
     * The timers of the client and the gateway race. After checking the status code, the suite
     * fails with the description as its message unless grpc-java wrote that description.
     */
    @Override
    @SuppressWarnings("JUnit4TestNotRun") // Invoked through the suite's own method.
    public void deadlineExceeded() throws Exception {
      try {
        super.deadlineExceeded();
      } catch (AssertionError otherDescription) {
        assertThat(otherDescription).hasMessage("grpc-timeout: the deadline has passed");
      }
    }

    void run(Method test) throws Throwable {
      setUp();
      try {
        test.invoke(this);
      } catch (InvocationTargetException e) {
        throw requireNonNull(e.getCause());
      } finally {
        channel.shutdownNow();
        requireNonNull(gateway).close();
        tearDown();
      }
    }
  }

  @TestFactory
  Stream<DynamicTest> the_suite_passes_on_each_kind_of_route(@TempDir Path files)
      throws IOException {
    // The suite checks every call that its server receives, so the gateway must not use reflection.
    FileDescriptor schema = io.grpc.testing.integration.Test.getDescriptor();
    FileDescriptorSet.Builder descriptors = FileDescriptorSet.newBuilder();
    schema.getDependencies().forEach(each -> descriptors.addFile(each.toProto()));
    Files.write(
        files.resolve("test.pb"), descriptors.addFile(schema.toProto()).build().toByteArray());
    String any = "{name: '*', TO, timeout: none}";
    String named = any + ", {name: grpc.testing.TestService, TO, descriptors: test.pb, ";
    List<Method> tests =
        Stream.of(AbstractInteropTest.class.getMethods())
            .filter(each ->
                Stream.of(each.getAnnotations())
                    .anyMatch(mark -> mark.annotationType().getSimpleName().equals("Test")))
            .filter(each -> !DIRECT_ONLY.contains(each.getName()))
            .sorted(Comparator.comparing(Method::getName))
            .toList();
    assertThat(tests).hasSizeGreaterThan(30);
    return Stream.of(any, named + "timeout: none}", named + "policy: timeout=2h}")
        .flatMap(route ->
            tests.stream()
                .map(test ->
                    DynamicTest.dynamicTest(
                        test.getName() + " with " + route,
                        () -> new Suite(files.resolve("gateway.yaml"), route).run(test))));
  }
}
