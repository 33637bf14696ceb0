package io.quorate.resilience;

import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Creates gRPC method descriptors whose messages are UTF-8 strings. */
final class TextMethod implements MethodDescriptor.Marshaller<String> {
  private TextMethod() {}

  @Override
  public InputStream stream(String value) {
    return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String parse(InputStream stream) {
    try {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static MethodDescriptor<String, String> unary(String name, boolean idempotent) {
    return of(MethodDescriptor.MethodType.UNARY, name, idempotent);
  }

  static MethodDescriptor<String, String> of(
      MethodDescriptor.MethodType type, String name, boolean idempotent) {
    return MethodDescriptor.newBuilder(new TextMethod(), new TextMethod())
        .setType(type)
        .setFullMethodName(name)
        .setIdempotent(idempotent)
        .build();
  }
}
