package io.quorate.gateway.internal.config;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Fetches the descriptors of a service by gRPC server reflection. */
final class ReflectionClient {
  private static final int SECONDS_MAX = 5;

  /** Many servers implement only this earlier version, which has the same messages. */
  private static final String V1_ALPHA =
      "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";

  private ReflectionClient() {}

  /**
   * Fetches the file that declares a service, and its imports.
   *
   * @throws StatusException if the reflection call fails
   * @throws IllegalArgumentException if the server has no such service
   */
  static DescriptorFiles filesOf(Channel channel, String name, DescriptorCache cache)
      throws StatusException, InterruptedException {
    var method = ServerReflectionGrpc.getServerReflectionInfoMethod();
    try {
      return filesOf(channel, method, name, cache);
    } catch (StatusException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return filesOf(channel, method.toBuilder().setFullMethodName(V1_ALPHA).build(), name, cache);
    }
  }

  private static DescriptorFiles filesOf(
      Channel channel,
      MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method,
      String name,
      DescriptorCache cache)
      throws StatusException, InterruptedException {
    BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call =
        ClientCalls.blockingBidiStreamingCall(
            channel, method, CallOptions.DEFAULT.withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS));
    try {
      DescriptorFiles files = new DescriptorFiles(cache);
      add(query(call, ServerReflectionRequest.newBuilder().setFileContainingSymbol(name)), files);
      // A server may leave out the files that others import.
      Set<String> requested = new HashSet<>();
      while (true) {
        Set<String> missing = files.missing();
        missing.removeAll(requested);
        if (missing.isEmpty()) {
          return files;
        }
        for (String file : missing) {
          requested.add(file);
          add(query(call, ServerReflectionRequest.newBuilder().setFileByFilename(file)), files);
        }
      }
    } finally {
      close(call);
    }
  }

  /**
   * Cancels a call, and waits for its end. A blocking call runs its callbacks only while it is
   * read, and until {@code onClose} its channel and its policy count it as in flight.
   */
  private static void close(BlockingClientCall<?, ?> call) throws InterruptedException {
    call.cancel("answered", null);
    try {
      while (call.read(1, TimeUnit.SECONDS) != null) {
        // Discards the responses that arrived before the cancellation.
      }
    } catch (StatusException | TimeoutException ended) {
      // The lookup already has its result or its own failure.
    }
  }

  private static void add(ServerReflectionResponse response, DescriptorFiles files) {
    if (response.hasErrorResponse()) {
      throw new IllegalArgumentException(
          "reflection: " + response.getErrorResponse().getErrorMessage());
    }
    response.getFileDescriptorResponse().getFileDescriptorProtoList().forEach(files::addSerialized);
  }

  private static ServerReflectionResponse query(
      BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call,
      ServerReflectionRequest.Builder request)
      throws StatusException, InterruptedException {
    call.write(request.build());
    ServerReflectionResponse response = call.read();
    if (response == null) {
      throw new IllegalArgumentException("server reflection ended without a response");
    }
    return response;
  }
}
