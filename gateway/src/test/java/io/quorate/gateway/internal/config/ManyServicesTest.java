package io.quorate.gateway.internal.config;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.sun.management.ThreadMXBean;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory that descriptors take grows with the distinct files, not with their services. */
@Isolated
@Timeout(600)
class ManyServicesTest {
  private static final long MB = 1_000_000;

  @AutoClose
  private final LiveRoutes routes = new LiveRoutes(new CompositeMeterRegistry(), List.of());

  @AutoClose("shutdownNow")
  private Server upstream;

  @TempDir Path directory;

  private static FileDescriptorProto.Builder file(String name, int messages) {
    var file = FileDescriptorProto.newBuilder().setName(name).setPackage(name).setSyntax("proto3");
    for (int m = 0; m < messages; m++) {
      var message = file.addMessageTypeBuilder().setName("Message" + m);
      for (int n = 1; n <= 10; n++) {
        message
            .addFieldBuilder()
            .setName("long_field_" + n)
            .setJsonName("longField" + n)
            .setNumber(n)
            .setType(FieldDescriptorProto.Type.TYPE_STRING);
      }
    }
    return file;
  }

  private static FileDescriptorProto.Builder service(int n, int messages) {
    var file = file("s" + n, messages);
    file.addServiceBuilder()
        .setName("Api")
        .addMethodBuilder()
        .setName("Get")
        .setInputType("Message0")
        .setOutputType("Message0")
        .getOptionsBuilder()
        .setExtension(AnnotationsProto.http, HttpRule.newBuilder().setGet("/s" + n).build());
    return file;
  }

  /** Each service imports the model, which imports one of this many versions of a small file. */
  private static IntFunction<List<FileDescriptorProto>> importing(int messages, int versions) {
    FileDescriptorProto model = file("model", messages).addDependency("units").build();
    return n ->
        List.of(
            service(n, 5).addDependency("model").build(),
            model,
            file("units", 1 + n % versions).build());
  }

  /** Starts a server whose reflection returns these files, and returns its address. */
  private String serve(IntFunction<List<FileDescriptorProto>> files) throws IOException {
    var reflection =
        new ServerReflectionGrpc.ServerReflectionImplBase() {
          @Override
          public StreamObserver<ServerReflectionRequest> serverReflectionInfo(
              StreamObserver<ServerReflectionResponse> responses) {
            return new StreamObserver<>() {
              @Override
              public void onNext(ServerReflectionRequest request) {
                int n = Integer.parseInt(request.getFileContainingSymbol().replaceAll("\\D", ""));
                var response = ServerReflectionResponse.newBuilder();
                for (FileDescriptorProto file : files.apply(n)) {
                  response
                      .getFileDescriptorResponseBuilder()
                      .addFileDescriptorProto(file.toByteString());
                }
                responses.onNext(response.build());
              }

              @Override
              public void onError(Throwable cancelled) {}

              @Override
              public void onCompleted() {}
            };
          }
        };
    upstream =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(reflection)
            .build()
            .start();
    return "to: '127.0.0.1:" + upstream.getPort() + "'";
  }

  private GatewayFile configuration(int services, String fields) throws IOException {
    var text = new StringBuilder("services:\n");
    for (int n = 0; n < services; n++) {
      text.append("  - {name: s").append(n).append(".Api, ").append(fields).append("}\n");
    }
    return GatewayFile.read(Files.writeString(directory.resolve("gateway.yaml"), text));
  }

  /** Writes one descriptor set with all services, and returns a configuration that names it. */
  private GatewayFile inOneSet(int services, int messages) throws IOException {
    var set = FileDescriptorSet.newBuilder();
    for (int n = 0; n < services; n++) {
      set.addFile(service(n, messages));
    }
    Files.write(directory.resolve("api.pb"), set.build().toByteArray());
    return configuration(services, "to: '127.0.0.1:1', descriptors: api.pb");
  }

  private void load(GatewayFile file) {
    routes.change(file);
    await().until(() -> routes.get().unknown().isEmpty());
  }

  private FileDescriptor fileOf(int service) {
    return routes.get().bindings().stream()
        .map(binding -> binding.method().getFile())
        .filter(file -> file.getName().equals("s" + service))
        .findAny()
        .orElseThrow();
  }

  private static long heapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @Test
  void a_common_import_is_built_once_for_each_version_of_its_own_imports() throws Exception {
    load(configuration(4, serve(importing(3, 2))));

    IntFunction<FileDescriptor> model = n -> fileOf(n).getDependencies().getFirst();
    for (int n = 0; n < 4; n++) {
      assertThat(model.apply(n)).isSameAs(model.apply(n % 2));
      assertThat(model.apply(n).toProto()).isSameAs(model.apply(0).toProto());
      assertThat(model.apply(n).getDependencies().getFirst().getMessageTypes()).hasSize(1 + n % 2);
    }
  }

  @Test
  void a_replaced_file_is_freed() throws Exception {
    load(inOneSet(2, 1));
    var replaced = new WeakReference<>(fileOf(0).toProto());

    load(inOneSet(2, 2));

    await().until(() -> heapBytes() > 0 && replaced.refersTo(null));
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void two_hundred_services_with_a_large_model_hold_at_most_50_mb(int versions) throws Exception {
    var files = importing(400, versions);
    GatewayFile file = configuration(200, serve(files));
    long before = heapBytes();

    load(file);

    long held = heapBytes() - before;
    System.out.printf(
        "200 services, a model of %d bytes, %d versions of its import: %d MB%n",
        files.apply(0).get(1).getSerializedSize(), versions, held / MB);
    assertThat(held).isLessThanOrEqualTo(50 * MB);
  }

  private long bytesOfReload(int services) throws IOException {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    GatewayFile file = inOneSet(services, 15);
    load(file);
    long before = threads.getCurrentThreadAllocatedBytes();
    routes.change(file);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    System.out.printf(
        "a reload of %d services in a set of %d bytes: %d bytes%n",
        services, Files.size(directory.resolve("api.pb")), allocated);
    return allocated;
  }

  @Test
  void a_reload_allocates_in_proportion_to_the_set_that_all_services_name() throws Exception {
    long few = bytesOfReload(20);

    assertThat(bytesOfReload(200)).isLessThan(15 * few).isLessThanOrEqualTo(100 * MB);
  }

  @Test
  @Tag("extended")
  void the_heap_stays_level_through_a_thousand_reloads_with_changing_descriptors()
      throws Exception {
    GatewayFile file = inOneSet(1, 100);
    load(file);
    long before = heapBytes();

    for (int reload = 0; reload < 1_000; reload++) {
      var changed = service(0, 100);
      changed.addMessageTypeBuilder().setName("Version" + reload);
      Files.write(
          directory.resolve("api.pb"),
          FileDescriptorSet.newBuilder().addFile(changed).build().toByteArray());
      routes.change(file);
    }

    long grown = heapBytes() - before;
    System.out.printf("1,000 reloads: the heap has grown by %d bytes%n", grown);
    assertThat(grown).as("each version takes about 0.4 MB").isLessThan(10 * MB);
  }
}
