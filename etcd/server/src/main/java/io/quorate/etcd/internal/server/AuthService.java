package io.quorate.etcd.internal.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateRequest;
import io.quorate.etcd.api.AuthenticateResponse;

/**
 * Authentication is always off. A client with a password recognizes etcd's error for that, and
 * continues without a token.
 */
final class AuthService extends AuthGrpc.AuthImplBase {
  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> caller) {
    caller.onError(
        Status.FAILED_PRECONDITION
            .withDescription("etcdserver: authentication is not enabled")
            .asException());
  }
}
