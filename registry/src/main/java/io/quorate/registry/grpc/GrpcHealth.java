package io.quorate.registry.grpc;

import static io.grpc.protobuf.ProtoUtils.marshaller;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A health check that uses gRPC's health checking protocol:
 *
 * <pre>{@code
 * registration.checkHealth(Duration.ofSeconds(1), new GrpcHealth(channel, "", Duration.ofSeconds(1)));
 * }</pre>
 */
public final class GrpcHealth implements BooleanSupplier {
  private static final int SERVING = 1;

  /**
   * {@code grpc.health.v1.Health/Check}. Its request and response have the same wire format as
   * these wrapper types, which avoids a dependency on grpc-services.
   */
  private static final MethodDescriptor<StringValue, Int32Value> CHECK =
      MethodDescriptor.newBuilder(
              marshaller(StringValue.getDefaultInstance()),
              marshaller(Int32Value.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final Channel channel;
  private final String service;
  private final Duration timeout;

  /**
   * Creates a check.
   *
   * @param channel a channel to the server
   * @param service the name of a gRPC service, or empty for the server as a whole
   * @param timeout the deadline of the call; the timeout of {@code checkHealth} applies as well
   */
  public GrpcHealth(Channel channel, String service, Duration timeout) {
    this.channel = channel;
    this.service = service;
    this.timeout = timeout;
  }

  @Override
  public boolean getAsBoolean() {
    try {
      Int32Value status =
          ClientCalls.blockingUnaryCall(
              channel,
              CHECK,
              CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS),
              StringValue.of(service));
      return status.getValue() == SERVING;
    } catch (StatusRuntimeException unhealthy) {
      return false;
    }
  }
}
