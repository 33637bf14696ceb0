package io.quorate.gateway.internal.builtin;

import io.grpc.Status;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.ExtensionRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.quorate.gateway.internal.call.RouteTable;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements gRPC server reflection, v1 and v1alpha, whose messages are identical on the wire. */
final class ReflectionService implements LocalChannel.Service {
  private final Supplier<RouteTable> routes;

  /** Built at the first request. Threads that race build equivalent ones. */
  private volatile @Nullable DescriptorIndex cached;

  ReflectionService(Supplier<RouteTable> routes) {
    this.routes = routes;
  }

  @Override
  public void handle(String method, InputStream bytes, LocalChannel.Call<?, ?> call)
      throws IOException {
    if (!method.endsWith("/ServerReflectionInfo")) {
      call.close(Status.UNIMPLEMENTED.withDescription(method + ": no such method"));
      return;
    }
    DescriptorIndex index = cached;
    if (index == null) {
      RouteTable table = routes.get();
      index = new DescriptorIndex(table.descriptors(), table::isHidden);
      cached = index;
    }
    call.respond(respond(ServerReflectionRequest.parseFrom(bytes), index));
  }

  private static ServerReflectionResponse respond(
      ServerReflectionRequest request, DescriptorIndex index) {
    ServerReflectionResponse.Builder response =
        ServerReflectionResponse.newBuilder()
            .setValidHost(request.getHost())
            .setOriginalRequest(request);
    switch (request.getMessageRequestCase()) {
      case LIST_SERVICES -> {
        var list = response.getListServicesResponseBuilder();
        index.services().forEach(name -> list.addServiceBuilder().setName(name));
      }
      case FILE_BY_FILENAME -> files(response, index, request.getFileByFilename());
      case FILE_CONTAINING_SYMBOL ->
          files(response, index, index.fileOf(request.getFileContainingSymbol()));
      case FILE_CONTAINING_EXTENSION -> {
        ExtensionRequest wanted = request.getFileContainingExtension();
        files(
            response,
            index,
            index.extensionsOf(wanted.getContainingType()).get(wanted.getExtensionNumber()));
      }
      case ALL_EXTENSION_NUMBERS_OF_TYPE -> {
        String type = request.getAllExtensionNumbersOfType();
        if (index.fileOf(type) == null) {
          fail(response, Status.Code.NOT_FOUND, "not found");
        } else {
          response
              .getAllExtensionNumbersResponseBuilder()
              .setBaseTypeName(type)
              .addAllExtensionNumber(index.extensionsOf(type).keySet());
        }
      }
      case MESSAGEREQUEST_NOT_SET -> fail(response, Status.Code.UNIMPLEMENTED, "unknown request");
    }
    return response.build();
  }

  private static void files(
      ServerReflectionResponse.Builder response, DescriptorIndex index, @Nullable String name) {
    var files = index.withImports(name);
    if (files.isEmpty()) {
      fail(response, Status.Code.NOT_FOUND, "not found");
    }
    for (var file : files) {
      response.getFileDescriptorResponseBuilder().addFileDescriptorProto(file.toByteString());
    }
  }

  private static void fail(
      ServerReflectionResponse.Builder response, Status.Code code, String message) {
    response.setErrorResponse(
        ErrorResponse.newBuilder().setErrorCode(code.value()).setErrorMessage(message));
  }
}
