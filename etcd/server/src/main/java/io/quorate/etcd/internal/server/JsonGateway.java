package io.quorate.etcd.internal.server;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonObject;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.ElectionGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LockGrpc;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.internal.HttpReply;
import io.quorate.etcd.internal.machine.EtcdError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls under {@code /v3/} as JSON, with the paths and encoding of etcd's gRPC gateway.
 * It calls the gRPC services through an in-process server, which the first request starts.
 * Thread-safe.
 */
final class JsonGateway implements AutoCloseable {
  /** In a class of its own, so that a node without HTTP clients never loads it. */
  private static final class Routes {
    static final Map<String, MethodDescriptor<? extends Message, ? extends Message>> BY_PATH =
        Map.ofEntries(
            entry("kv/range", KVGrpc.getRangeMethod()),
            entry("kv/put", KVGrpc.getPutMethod()),
            entry("kv/deleterange", KVGrpc.getDeleteRangeMethod()),
            entry("kv/txn", KVGrpc.getTxnMethod()),
            entry("kv/compaction", KVGrpc.getCompactMethod()),
            entry("watch", WatchGrpc.getWatchMethod()),
            entry("lease/grant", LeaseGrpc.getLeaseGrantMethod()),
            entry("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
            entry("lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
            entry("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
            entry("lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
            entry("kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
            entry("kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
            entry("kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
            entry("cluster/member/add", ClusterGrpc.getMemberAddMethod()),
            entry("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
            entry("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
            entry("cluster/member/list", ClusterGrpc.getMemberListMethod()),
            entry("maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
            entry("maintenance/status", MaintenanceGrpc.getStatusMethod()),
            entry("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
            entry("maintenance/hash", MaintenanceGrpc.getHashMethod()),
            entry("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
            entry("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
            entry("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
            entry("auth/authenticate", AuthGrpc.getAuthenticateMethod()),
            entry("lock/lock", LockGrpc.getLockMethod()),
            entry("lock/unlock", LockGrpc.getUnlockMethod()),
            entry("election/campaign", ElectionGrpc.getCampaignMethod()),
            entry("election/proclaim", ElectionGrpc.getProclaimMethod()),
            entry("election/leader", ElectionGrpc.getLeaderMethod()),
            entry("election/observe", ElectionGrpc.getObserveMethod()),
            entry("election/resign", ElectionGrpc.getResignMethod()));
  }

  private record Backend(Server server, ManagedChannel channel) {}

  private final Function<ServerBuilder<?>, Server> services;
  private final Object lock = new Object();
  private @Nullable Backend backend;
  private boolean isClosed;

  /** Takes a function that builds a server with all services of the member. */
  JsonGateway(Function<ServerBuilder<?>, Server> services) {
    this.services = services;
  }

  /** Makes a call and waits for its response; an interrupt cancels it. */
  HttpReply call(String httpMethod, String path, String body) {
    var method = Routes.BY_PATH.get(path.replaceFirst("^/v3(beta)?/", ""));
    if (method == null) {
      return HttpReply.text(404, "Not Found");
    }
    if (!httpMethod.equals("POST")) {
      return HttpReply.text(405, "Method Not Allowed");
    }
    boolean isStream = method.getType() != MethodDescriptor.MethodType.UNARY;
    // HTTP clients renew a lease with one request, which has one response.
    if (isStream && !path.endsWith("/keepalive")) {
      return error(
          Status.UNIMPLEMENTED.withDescription(
              path + " is a streaming method; call it with a gRPC client"));
    }
    try {
      String json =
          JsonFormat.printer()
              .preservingProtoFieldNames()
              .omittingInsignificantWhitespace()
              .print(call(method, body));
      return HttpReply.json(200, isStream ? "{\"result\":" + json + "}\n" : json);
    } catch (InvalidProtocolBufferException malformed) {
      return error(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
    } catch (StatusRuntimeException failed) {
      return error(failed.getStatus());
    }
  }

  private <Q extends Message> Message call(
      MethodDescriptor<Q, ? extends Message> method, String body)
      throws InvalidProtocolBufferException {
    var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
    Message.Builder request = requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
    if (!body.isBlank()) {
      JsonFormat.parser().ignoringUnknownFields().merge(body, request);
    }
    return ClientCalls.blockingUnaryCall(
        channel(), method, CallOptions.DEFAULT, marshaller.getMessageClass().cast(request.build()));
  }

  private static HttpReply error(Status status) {
    String message = requireNonNullElse(status.getDescription(), status.getCode().name());
    JsonObject error = new JsonObject();
    error.addProperty("error", message);
    error.addProperty("message", message);
    error.addProperty("code", status.getCode().value());
    return HttpReply.json(httpStatus(status.getCode()), error.toString());
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
      case NOT_FOUND -> 404;
      case FAILED_PRECONDITION -> 412;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      default -> 500;
    };
  }

  private ManagedChannel channel() {
    synchronized (lock) {
      try {
        if (isClosed) {
          throw EtcdError.STOPPED.exception();
        }
        if (backend == null) {
          String name = InProcessServerBuilder.generateName();
          Server server = services.apply(InProcessServerBuilder.forName(name)).start();
          backend = new Backend(server, InProcessChannelBuilder.forName(name).build());
        }
        return backend.channel;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() {
    synchronized (lock) {
      isClosed = true;
      if (backend != null) {
        backend.channel.shutdownNow();
        backend.server.shutdownNow();
      }
    }
  }
}
