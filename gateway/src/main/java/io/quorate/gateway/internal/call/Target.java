package io.quorate.gateway.internal.call;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A gRPC method and its backend.
 *
 * @param route the name of the route in the configuration
 * @param label the method's name in metrics and logs; clients cannot make up new values
 * @param responseBytes the size of the latest single response if that was large, or else 0
 */
record Target(
    Backend backend,
    MethodDescriptor<byte[], byte[]> method,
    String route,
    String label,
    AtomicLong responseBytes) {
  /** Returns the target of the method {@code SERVICE/METHOD}, with the rules that apply to it. */
  static Target of(Backend service, String route, String name, MethodType type) {
    return new Target(
        service.of(name),
        MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
            .setFullMethodName(name)
            .setType(type)
            .build(),
        route,
        type == MethodType.UNKNOWN ? route + "/?" : name,
        new AtomicLong());
  }

  CallRules rules() {
    return backend.rules();
  }

  boolean admitsTransactions() {
    return backend.guard().rules().admitsTransactions();
  }
}
