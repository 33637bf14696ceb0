package io.quorate.gateway.internal.call;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/**
 * A method of a service, and the way to it.
 *
 * @param label for metrics and the log: nothing in it can be made up by a client
 */
record Target(Backend backend, MethodDescriptor<byte[], byte[]> method, String label) {

  /**
   * A method.
   *
   * @param name of the service and the method, with a slash
   */
  static Target of(Backend backend, String name, MethodType type, String label) {
    return new Target(
        backend,
        MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
            .setFullMethodName(name)
            .setType(type)
            .build(),
        label);
  }
}
