package io.quorate.etcd.internal.server;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.etcd.internal.machine.EtcdError;

/**
 * Implements etcd's require-leader option: a call with the {@code hasleader} header is rejected
 * while this member has no leader, so that the client can fail over to another member.
 */
final class LeaderRequirement implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Boolean> REQUIRED = Context.key("hasleader");

  private final ServerGroup group;

  LeaderRequirement(ServerGroup group) {
    this.group = group;
  }

  /** Returns whether the current call requires a leader. */
  static boolean isRequired() {
    return REQUIRED.get() != null;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"true".equals(headers.get(HEADER))) {
      return next.startCall(call, headers);
    }
    if (group.role().leader() == 0) {
      call.close(EtcdError.NO_LEADER.exception().getStatus(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(Context.current().withValue(REQUIRED, true), call, headers, next);
  }
}
