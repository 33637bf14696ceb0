package io.quorate.etcd.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorate.etcd.EtcdFake;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.ElectionGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LockGrpc;
import io.quorate.etcd.api.MaintenanceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Replays edge-case requests, and compares the responses with those recorded from etcd 3.4.23. */
@Tag("integration")
class RecordedResponsesTest {
  /**
   * Each line has the name of a recorded response, the method and the request. Lines without a name
   * only set up state. The response named "hashkv" was recorded from the gateway's path for {@code
   * Hash}.
   */
  private static final String REQUESTS =
      """
      get on fresh | KV/Range | key: "a"
      authenticate off | Auth/Authenticate | name: "root" password: "secret"
      put a=1 | KV/Put | key: "a" value: "1"
      put a=2 prev_kv | KV/Put | key: "a" value: "2" prev_kv: true
      del missing | KV/DeleteRange | key: "missing"
      put b,c | KV/Put | key: "b" value: "9"
       | KV/Put | key: "c" value: "5"
      range a..d limit1 | KV/Range | key: "a" range_end: "d" limit: 1
      range count_only | KV/Range | key: "a" range_end: "d" count_only: true
      range count_only+limit1 | KV/Range | key: "a" range_end: "d" count_only: true limit: 1
      range keys_only sort VALUE DESC | KV/Range | key: "a" range_end: "d" keys_only: true \
      sort_target: VALUE sort_order: DESCEND
      sort DESC limit1 | KV/Range | key: "a" range_end: "d" limit: 1 sort_order: DESCEND
      sort MOD NONE | KV/Range | key: "a" range_end: "d" keys_only: true sort_target: MOD
      min_mod_revision=4 | KV/Range | key: "a" range_end: "d" keys_only: true min_mod_revision: 4
      range_end<key | KV/Range | key: "b" range_end: "a"
      empty key range | KV/Range |
      all keys \\0 | KV/Range | key: "\\000" range_end: "\\000" keys_only: true
      rev future | KV/Range | key: "a" revision: 99
      rev=2 old | KV/Range | key: "a" revision: 2
      txn put+range+nested | KV/Txn | success { request_put { key: "a" value: "x" } } \
      success { request_range { key: "a" } } success { request_txn { \
      compare { key: "a" target: VERSION version: 99 } \
      failure { request_put { key: "n" value: "else" } } } } \
      success { request_delete_range { key: "missing" } }
      get n | KV/Range | key: "n"
      txn fail empty | KV/Txn | compare { key: "a" target: VERSION version: 99 }
      txn dup key | KV/Txn | success { request_put { key: "k" } } success { request_put { key: "k" } }
      txn put+del overlap | KV/Txn | success { request_put { key: "k" } } \
      success { request_delete_range { key: "a" range_end: "z" } }
      txn 129 ops | KV/Txn | %s
      txn cmp VALUE missing | KV/Txn | compare { key: "missing" target: VALUE value: "" }
      txn cmp VERSION missing=0 | KV/Txn | compare { key: "missing" target: VERSION version: 0 }
      txn empty op | KV/Txn | success { }
      put empty key | KV/Put | value: "x"
      put ignore_value missing | KV/Put | key: "missing" ignore_value: true
      put ignore_value+value | KV/Put | key: "a" value: "x" ignore_value: true
      put lease missing | KV/Put | key: "a" lease: 123
      put too large | KV/Put | key: "a" value: "%s"
      compact 4 | KV/Compact | revision: 4
      get rev=3 compacted | KV/Range | key: "a" revision: 3
      get rev=4 ==compact | KV/Range | key: "a" revision: 4
      compact 4 again | KV/Compact | revision: 4
      compact future | KV/Compact | revision: 99
      compact 0 | KV/Compact |
      lease grant ttl1 | Lease/LeaseGrant | ID: 7 TTL: 1
      lease grant dup | Lease/LeaseGrant | ID: 7 TTL: 1
      lease grant huge | Lease/LeaseGrant | ID: 8 TTL: 9000000001
      lease grant ttl0 | Lease/LeaseGrant | ID: 9
      lease grant neg | Lease/LeaseGrant | ID: 10 TTL: -5
      put with lease | KV/Put | key: "L" lease: 9
      ttl keys | Lease/LeaseTimeToLive | ID: 9 keys: true
      ttl missing | Lease/LeaseTimeToLive | ID: 777
      revoke missing | Lease/LeaseRevoke | ID: 777
      keepalive missing | Lease/LeaseKeepAlive | ID: 777
      revoke 9 | Lease/LeaseRevoke | ID: 9
      get L | KV/Range | key: "L"
      leases | Lease/LeaseLeases |
      lock | Lock/Lock | name: "lk"
      election leader none | Election/Leader | name: "el"
      campaign | Election/Campaign | name: "el" value: "me"
      member list | Cluster/MemberList |
      status | Maintenance/Status |
      hashkv | Maintenance/Hash |
      alarm get | Maintenance/Alarm |
      transfer-leader bad | Maintenance/MoveLeader | targetID: 99
      """;

  /** The fake has fixed members, and authentication cannot be enabled. */
  private static final Map<String, String> UNIMPLEMENTED =
      Map.of(
          "member remove unknown", "Cluster/MemberRemove",
          "member promote unknown", "Cluster/MemberPromote",
          "auth enable no root", "Auth/AuthEnable",
          "auth disable", "Auth/AuthDisable",
          "user add", "Auth/UserAdd",
          "user add dup", "Auth/UserAdd",
          "user add empty", "Auth/UserAdd",
          "role get missing", "Auth/RoleGet");

  private static final int OPERATIONS_TOO_MANY = 129;
  private static final int BYTES_TOO_MANY = 2 << 20;

  private final Map<String, MethodDescriptor<?, ?>> methods =
      Stream.of(
              AuthGrpc.getServiceDescriptor(),
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              LockGrpc.getServiceDescriptor(),
              ElectionGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor())
          .map(ServiceDescriptor::getMethods)
          .flatMap(each -> each.stream())
          .collect(
              Collectors.toMap(
                  method -> method.getFullMethodName().replaceFirst(".*\\.", ""),
                  method -> method));

  @Test
  void edge_case_requests_get_the_same_responses_as_from_etcd() throws Exception {
    Map<String, String> expected = expected();
    List<String> mismatches = new ArrayList<>();
    try (EtcdFake etcd = EtcdFake.start()) {
      for (String line : requests().lines().toList()) {
        String[] parts = line.split("\\|", 3);
        etcd.advance(Duration.ofMillis(1));
        String result = result(etcd.channel(), methods.get(parts[1].strip()), parts[2]);
        if (parts[0].isBlank()) {
          continue;
        }
        String real = expected.remove(parts[0].strip());
        if (real == null || !result.startsWith(real)) {
          mismatches.add("%s%n  got      %s%n  expected %s".formatted(parts[0], result, real));
        }
      }
      assertThat(mismatches).isEmpty();
      assertThat(expected).containsOnlyKeys(UNIMPLEMENTED.keySet());
      for (String name : UNIMPLEMENTED.values()) {
        assertThat(result(etcd.channel(), unknown(name), "")).startsWith("12 ");
      }
    }
  }

  private static String requests() {
    String operations =
        IntStream.range(0, OPERATIONS_TOO_MANY)
            .mapToObj("success { request_put { key: \"%d\" } }"::formatted)
            .collect(Collectors.joining(" "));
    return REQUESTS.formatted(operations, "x".repeat(BYTES_TOO_MANY));
  }

  private static Map<String, String> expected() throws Exception {
    Path file =
        Path.of(System.getProperty("quorate.vectors", "")).resolve("etcd-3.4.23-answers.txt");
    assumeTrue(Files.exists(file), "needs -Dquorate.vectors=FOLDER with " + file.getFileName());
    Map<String, String> responses = new HashMap<>();
    for (String line : Files.readAllLines(file)) {
      String[] parts = line.split(" -> ", 2);
      // The reported version is a documented difference.
      responses.put(
          parts[0], GatewayJson.normalized(errorOr(parts[1])).replace("3.4.23", "3.4.38"));
    }
    return responses;
  }

  private static String errorOr(String json) {
    if (!json.startsWith("{\"HTTP\"")) {
      return json;
    }
    var error = JsonMapper.shared().readTree(json);
    return error.get("code") + " " + error.get("message").asString();
  }

  @SuppressWarnings("unchecked") // The request is built from the method's own prototype.
  private static String result(Channel channel, MethodDescriptor<?, ?> method, String request) {
    Message kind =
        (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
    try {
      Message.Builder builder = kind.newBuilderForType();
      TextFormat.merge(request, builder);
      return GatewayJson.write(
          (Message)
              ClientCalls.blockingUnaryCall(
                  channel,
                  (MethodDescriptor<Message, ?>) method,
                  CallOptions.DEFAULT,
                  builder.build()));
    } catch (StatusRuntimeException failed) {
      Status status = failed.getStatus();
      return status.getCode().value() + " " + status.getDescription();
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(request, e);
    }
  }

  private static MethodDescriptor<?, ?> unknown(String name) {
    return KVGrpc.getRangeMethod().toBuilder().setFullMethodName("etcdserverpb." + name).build();
  }
}
