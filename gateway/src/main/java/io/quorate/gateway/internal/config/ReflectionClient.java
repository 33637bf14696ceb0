package io.quorate.gateway.internal.config;

import com.google.protobuf.ByteString;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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
  static DescriptorFiles.Service service(Channel channel, String name)
      throws StatusException, InterruptedException {
    var method = ServerReflectionGrpc.getServerReflectionInfoMethod();
    try {
      return service(channel, method, name);
    } catch (StatusException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return service(channel, method.toBuilder().setFullMethodName(V1_ALPHA).build(), name);
    }
  }

  private static DescriptorFiles.Service service(
      Channel channel,
      MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method,
      String name)
      throws StatusException, InterruptedException {
    BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call =
        ClientCalls.blockingBidiStreamingCall(
            channel, method, CallOptions.DEFAULT.withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS));
    try {
      Map<String, ByteString> files = new LinkedHashMap<>();
      add(ask(call, ServerReflectionRequest.newBuilder().setFileContainingSymbol(name)), files);
      // A server may leave out the files that others import.
      Set<String> asked = new HashSet<>();
      while (true) {
        DescriptorFiles all = DescriptorFiles.ofFiles(files.values());
        Set<String> missing = all.missing();
        missing.removeAll(asked);
        if (missing.isEmpty()) {
          return all.service(name);
        }
        for (String file : missing) {
          asked.add(file);
          add(ask(call, ServerReflectionRequest.newBuilder().setFileByFilename(file)), files);
        }
      }
    } finally {
      call.cancel("answered", null);
    }
  }

  private static void add(ServerReflectionResponse response, Map<String, ByteString> files) {
    if (response.hasErrorResponse()) {
      throw new IllegalArgumentException(
          "reflection: " + response.getErrorResponse().getErrorMessage());
    }
    for (ByteString file : response.getFileDescriptorResponse().getFileDescriptorProtoList()) {
      files.put(DescriptorFiles.name(file), file);
    }
  }

  private static ServerReflectionResponse ask(
      BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> call,
      ServerReflectionRequest.Builder request)
      throws StatusException, InterruptedException {
    call.write(request.build());
    ServerReflectionResponse response = call.read();
    if (response == null) {
      throw new IllegalArgumentException("reflection: ended without an answer");
    }
    return response;
  }
}
