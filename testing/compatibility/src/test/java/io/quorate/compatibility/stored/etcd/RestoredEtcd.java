package io.quorate.compatibility.stored.etcd;

import static io.quorate.compatibility.stored.Readers.digest;
import static io.quorate.compatibility.stored.Readers.get;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.harness.Ports;
import io.quorate.registry.Configuration;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceLayout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The directory of an etcd that was restored from a backup, written to and killed. It stores its
 * flags and its lineage, a configuration in several parts, and instances in the layouts of Go's
 * registries.
 */
public final class RestoredEtcd implements Store {

  private static final String LOCK = "order:42/100%";

  static final List<ServiceLayout> LAYOUTS =
      List.of(ServiceLayout.endpoints("go"), ServiceLayout.hostPort("zero"));

  static final RegistryConfig CONFIG =
      RegistryConfig.defaults()
          .ttl(Duration.ofHours(1))
          .timeout(Duration.ofSeconds(60))
          .watchTimeout(Duration.ofSeconds(60));

  @Override
  public void read(Fixture fixture) throws Exception {
    int port = Ports.reserve();
    int peerPort = Ports.reserve();
    EtcdDirectory.start(fixture, fixture.directory.resolve("a"), port, peerPort, List.of());
    try (Etcd etcd = Etcd.at(port);
        Registry registry = Registry.connect(EtcdAddress.of(etcd.channel()), CONFIG)) {
      for (var each :
          etcd.keys()
              .range(RangeRequest.newBuilder().setKey(Etcd.ALL).setRangeEnd(Etcd.ALL).build())
              .getKvsList()) {
        fixture.report(
            "%s = %s, changed %d, lease %x"
                .formatted(
                    each.getKey().toStringUtf8(),
                    digest(each.getValue().toByteArray()),
                    each.getModRevision(),
                    each.getLease()));
      }
      etcd.reportMembers(fixture);
      fixture.report("it tells its peers the lineage " + lineage(peerPort));
      fixture.report("one more write makes revision " + etcd.put("price", "70"));
      Configuration large = registry.configuration("large");
      for (Configuration.Version each : get(large.history())) {
        fixture.report(
            "version %d of %s: %s".formatted(each.number(), each.at(), text(each.entries())));
      }
      fixture.report(
          "back to 1 is version %d: %s"
              .formatted(get(large.rollback(1)), text(get(large.entries()))));
      for (ServiceLayout layout : LAYOUTS) {
        get(registry.withLayout(layout).view("stock").first())
            .instances()
            .forEach(each -> fixture.report(describe(each)));
      }
      fixture.report("the lock is free: " + registry.lock(LOCK, Duration.ZERO).isPresent());
    }
  }

  /** Requests the lineage as a member with an empty directory does. */
  private static String lineage(int peerPort) throws Exception {
    var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var alive =
        MethodDescriptor.newBuilder(empty, empty)
            .setFullMethodName("quorate.raft.Transport/Alive")
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    CompletableFuture<String> lineage = new CompletableFuture<>();
    try (Etcd peer = Etcd.at(peerPort)) {
      var call = peer.channel().newCall(alive, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              lineage.complete(
                  trailers.get(
                      Metadata.Key.of("quorate-lineage", Metadata.ASCII_STRING_MARSHALLER)));
            }
          },
          new Metadata());
      call.halfClose();
      return get(lineage);
    }
  }

  private static String text(Map<String, String> entries) throws Exception {
    return digest(entries.get("text").getBytes(UTF_8));
  }

  static String describe(Instance each) {
    return "%s/%s at %s %s, zone '%s', weight %d, %s"
        .formatted(
            each.service(),
            each.id(),
            each.host(),
            each.ports(),
            each.zone(),
            each.weight(),
            new TreeMap<>(each.metadata()));
  }
}
