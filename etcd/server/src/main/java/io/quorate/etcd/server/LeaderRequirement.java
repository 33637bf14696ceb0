package io.quorate.etcd.server;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.etcd.machine.EtcdError;

/** Refuses calls of clients that ask only members that know a leader. */
final class LeaderRequirement implements ServerInterceptor {
  private static final Metadata.Key<String> WANTED =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Boolean> CALL = Context.key("hasleader");

  private final ServerGroup group;

  LeaderRequirement(ServerGroup group) {
    this.group = group;
  }

  /** Whether the client of the present call wants a leader. */
  static boolean isWanted() {
    return CALL.get() != null;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"true".equals(headers.get(WANTED))) {
      return next.startCall(call, headers);
    }
    if (group.role().leader() == 0) {
      call.close(EtcdError.NO_LEADER.exception().getStatus(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(Context.current().withValue(CALL, true), call, headers, next);
  }
}
