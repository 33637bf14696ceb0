package io.quorate.registry;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.quorate.etcd.api.AuthGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds channels with the settings of a jetcd client. They use grpc-netty, which jetcd depends on,
 * because the shaded transport cannot take jetcd's {@code SslContext}.
 */
final class JetcdTransport implements EtcdAddress.Transport {
  /** A shallow copy, whose maps and lists the application can still change. */
  private final ClientBuilder settings;

  private final @Nullable String authority;

  /** The interceptors of each channel. gRPC runs them in reverse order. */
  private final List<ClientInterceptor> interceptors = new ArrayList<>();

  JetcdTransport(ClientBuilder builder, @Nullable String authority) {
    settings = builder.copy();
    this.authority = authority;
    interceptors.addAll(chain(builder.headers(), builder.interceptors()));
    interceptors.add(new OnAuthenticate(chain(builder.authHeaders(), builder.authInterceptors())));
    if (!builder.namespace().isEmpty()) {
      interceptors.add(new KeyNamespace(ByteString.copyFrom(builder.namespace().getBytes())));
    }
  }

  @SuppressWarnings("unchecked") // jetcd does not tie the type of a value to that of its key.
  private static List<ClientInterceptor> chain(
      Map<Metadata.Key<?>, Object> headers, @Nullable List<ClientInterceptor> interceptors) {
    Metadata metadata = new Metadata();
    headers.forEach((key, value) -> metadata.put((Metadata.Key<Object>) key, value));
    List<ClientInterceptor> chain = new ArrayList<>();
    chain.add(MetadataUtils.newAttachHeadersInterceptor(metadata));
    if (interceptors != null) {
      chain.addAll(interceptors);
    }
    return chain;
  }

  @Override
  public ManagedChannelBuilder<?> builder(MemberUrl member) {
    NettyChannelBuilder builder = NettyChannelBuilder.forTarget(member.target());
    builder.intercept(interceptors);
    builder.maxInboundMessageSize(EtcdAddress.MESSAGE_BYTES_MAX);
    if (settings.sslContext() == null) {
      builder.usePlaintext();
    } else {
      builder.sslContext(settings.sslContext());
    }
    if (authority != null) {
      builder.overrideAuthority(authority);
    }
    if (settings.keepaliveTime() != null) {
      builder.keepAliveTime(settings.keepaliveTime().toMillis(), MILLISECONDS);
    }
    if (settings.keepaliveTimeout() != null) {
      builder.keepAliveTimeout(settings.keepaliveTimeout().toMillis(), MILLISECONDS);
    }
    if (settings.keepaliveWithoutCalls() != null) {
      builder.keepAliveWithoutCalls(settings.keepaliveWithoutCalls());
    }
    if (settings.connectTimeout() != null) {
      builder.withOption(
          ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) settings.connectTimeout().toMillis());
    }
    return builder;
  }

  @Override
  public EtcdAddress.Transport with(ChannelCredentials credentials) {
    throw new IllegalStateException(
        "credentials cannot be set on an address from jetcd; use"
            + " ClientBuilder.sslContext() instead");
  }

  /** Applies interceptors to the call that exchanges the password for a token, and to no other. */
  private record OnAuthenticate(List<ClientInterceptor> chain) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      boolean applies =
          method.getFullMethodName().equals(AuthGrpc.getAuthenticateMethod().getFullMethodName());
      return (applies ? ClientInterceptors.intercept(next, chain) : next).newCall(method, options);
    }
  }
}
