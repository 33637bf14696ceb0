package io.quorate.etcd.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.quorate.etcd.EtcdNode;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DefragmentRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseLeasesRequest;
import io.quorate.etcd.api.LeaseLeasesResponse;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.LeaseTimeToLiveResponse;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Replays the test vectors that need a whole node, such as watches and lease renewals. */
@Tag("integration")
class NodeVectorsTest {
  private record Call(MethodDescriptor<?, ?> method, Message request) {}

  private static final Map<String, Call> CALLS =
      Map.ofEntries(
          Map.entry("range", new Call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance())),
          Map.entry("put", new Call(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance())),
          Map.entry(
              "delete_range",
              new Call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.getDefaultInstance())),
          Map.entry("txn", new Call(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance())),
          Map.entry(
              "compaction",
              new Call(KVGrpc.getCompactMethod(), CompactionRequest.getDefaultInstance())),
          Map.entry(
              "lease_grant",
              new Call(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.getDefaultInstance())),
          Map.entry(
              "lease_revoke",
              new Call(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.getDefaultInstance())),
          Map.entry(
              "lease_keep_alive",
              new Call(
                  LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.getDefaultInstance())),
          Map.entry(
              "lease_time_to_live",
              new Call(
                  LeaseGrpc.getLeaseTimeToLiveMethod(),
                  LeaseTimeToLiveRequest.getDefaultInstance())),
          Map.entry(
              "defragment",
              new Call(
                  MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance())),
          Map.entry(
              "lease_leases",
              new Call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())));

  private final List<String> mismatches = new ArrayList<>();

  @Test
  void a_node_returns_the_same_responses_as_etcd(@TempDir Path directory) throws Exception {
    int number = 0;
    for (JsonNode sequence : Sequences.read()) {
      if (Sequences.needsOnlyState(sequence)) {
        continue;
      }
      try (EtcdNode node = EtcdNode.start(directory.resolve("" + number++))) {
        ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
        try {
          String difference = difference(channel, sequence.get("steps"));
          if (!difference.isEmpty()) {
            mismatches.add(
                sequence.get("source") + ": " + sequence.get("name") + "\n" + difference);
          }
        } finally {
          channel.shutdownNow();
        }
      }
    }
    assertThat(mismatches).isEmpty();
  }

  private static String difference(Channel channel, JsonNode steps) throws Exception {
    Map<String, WatchClient> streams = new HashMap<>();
    for (JsonNode step : steps) {
      String difference =
          step.has("stream") ? onStream(channel, streams, step) : call(channel, step);
      if (!difference.isEmpty()) {
        return step.toString().substring(0, Math.min(600, step.toString().length()))
            + "\n"
            + difference;
      }
    }
    for (WatchClient stream : streams.values()) {
      String difference = stream.await();
      if (!difference.isEmpty()) {
        return difference;
      }
      stream.close();
    }
    return "";
  }

  private static String onStream(Channel channel, Map<String, WatchClient> streams, JsonNode step)
      throws InterruptedException {
    WatchClient stream =
        streams.computeIfAbsent(step.get("stream").asString(), name -> new WatchClient(channel));
    if (step.has("request")) {
      stream.send(
          WireJson.read(step.get("request").get("watch"), WatchRequest.getDefaultInstance()));
    }
    for (JsonNode each : step.path("responses")) {
      stream.expect(WireJson.read(each, WatchResponse.getDefaultInstance()));
    }
    return stream.await();
  }

  private static String call(Channel channel, JsonNode step) {
    if (step.path("fate").asString("").equals("lost")) {
      return "";
    }
    String name = step.get("request").propertyNames().iterator().next();
    Call call = CALLS.get(name);
    if (call == null) {
      return "no such call: " + name;
    }
    Object result =
        result(channel, call, WireJson.read(step.get("request").get(name), call.request));
    if (step.has("fate")) {
      return "";
    }
    Object expected =
        step.has("error")
            ? step.get("error").get("code").asInt()
                + " "
                + step.get("error").get("message").asString()
            : result instanceof Message kind
                ? normalized(WireJson.read(step.get("response"), kind))
                : "a response";
    return result.equals(expected) ? "" : "got %s%nexpected %s".formatted(result, expected);
  }

  @SuppressWarnings("unchecked") // CALLS pairs each method with its request type.
  private static Object result(Channel channel, Call call, Message request) {
    try {
      Message result =
          (Message)
              ClientCalls.blockingUnaryCall(
                  channel,
                  (MethodDescriptor<Message, ?>) call.method,
                  CallOptions.DEFAULT,
                  request);
      return normalized(result);
    } catch (StatusRuntimeException failed) {
      Status status = failed.getStatus();
      return status.getCode().value() + " " + status.getDescription();
    }
  }

  /** Removes legitimate differences between servers: ids, list order and the remaining TTL. */
  private static Message normalized(Message result) {
    Message.Builder normalized = result.toBuilder();
    var header = result.getDescriptorForType().findFieldByName("header");
    ResponseHeader found = (ResponseHeader) result.getField(header);
    normalized.setField(
        header, ResponseHeader.newBuilder().setRevision(found.getRevision()).build());
    Message built = normalized.build();
    if (built instanceof LeaseLeasesResponse leases) {
      var sorted = new ArrayList<>(leases.getLeasesList());
      sorted.sort(Comparator.comparingLong(lease -> lease.getID()));
      return leases.toBuilder().clearLeases().addAllLeases(sorted).build();
    }
    if (built instanceof LeaseTimeToLiveResponse time) {
      var keys = new ArrayList<>(time.getKeysList());
      keys.sort(Comparator.comparing(key -> key.toStringUtf8()));
      boolean runs = time.getTTL() >= 1 && time.getTTL() <= time.getGrantedTTL();
      return time.toBuilder().setTTL(runs ? 1 : time.getTTL()).clearKeys().addAllKeys(keys).build();
    }
    return built;
  }
}
