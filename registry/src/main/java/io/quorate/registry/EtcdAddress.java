package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import io.quorate.core.internal.Minimum;
import io.quorate.core.internal.Passwords;
import io.quorate.core.internal.grpc.GrpcProviders;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The endpoints of an etcd cluster and the credentials to connect with. Immutable.
 *
 * <pre>{@code
 * EtcdAddress.of("https://a:2379", "https://b:2379").user("orders", password)
 * }</pre>
 *
 * <p>The factory methods throw {@link IllegalStateException} if the application's gRPC, protobuf or
 * OpenTelemetry is older than the registry supports, or if gRPC's transport does not fit its core.
 *
 * <p>Requests to etcd never run in the caller's {@code io.grpc.Context}, so a gRPC handler can use
 * the registry. They are limited by the registry's timeout, not by the handler's deadline, and
 * interceptors and call credentials on etcd channels do not see the handler's context values.
 *
 * @see JetcdAddress
 */
public final class EtcdAddress {
  /** A response holds many values of up to 1.5 MiB each. */
  static final int MESSAGE_BYTES_MAX = 64 << 20;

  /** Chooses the transport and its security for the channel to a member. */
  interface Transport {
    ManagedChannelBuilder<?> builder(MemberUrl member);

    /** Returns the same transport with other credentials. */
    default Transport with(ChannelCredentials credentials) {
      return member -> standard(member, credentials);
    }
  }

  private final List<MemberUrl> members;
  private final List<Channel> channels;
  private final Transport transport;
  private final String user;
  private final String password;

  private EtcdAddress(
      List<MemberUrl> members,
      List<Channel> channels,
      Transport transport,
      String user,
      String password) {
    this.members = members;
    this.channels = channels;
    this.transport = transport;
    this.user = user;
    this.password = password;
  }

  /**
   * Returns the address of a cluster with these members.
   *
   * @param urls client URLs such as {@code http://10.0.0.1:2379}; {@code https} uses the JDK's
   *     trust store unless {@link #credentials} are set
   * @throws IllegalArgumentException if there is no URL, or one lacks the scheme, host or port
   */
  public static EtcdAddress of(String... urls) {
    if (urls.length == 0) {
      throw new IllegalArgumentException(
          "urls: none (expected: the client URLs of etcd's members)");
    }
    EtcdAddress address = of(Stream.of(urls).map(MemberUrl::parse).toList(), EtcdAddress::byScheme);
    GrpcArtifacts.requireDefaultTransport();
    return address;
  }

  /**
   * Returns an address that uses the application's own channels, one for each member. They stay
   * open when the registry is closed.
   */
  public static EtcdAddress of(Channel... channels) {
    if (channels.length == 0) {
      throw new IllegalArgumentException("channels: none (expected: one for each member)");
    }
    requireLibraries();
    return new EtcdAddress(List.of(), List.of(channels), EtcdAddress::byScheme, "", "");
  }

  static EtcdAddress of(List<MemberUrl> members, Transport transport) {
    requireLibraries();
    return new EtcdAddress(members, List.of(), transport, "", "");
  }

  /** Every registry starts from an address, so this runs before any generated class is loaded. */
  static void requireLibraries() {
    Minimum.require(
        EtcdAddress.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF, Minimum.OPENTELEMETRY);
  }

  /**
   * Returns a copy that connects with these gRPC credentials, such as certificates for mutual TLS.
   * gRPC reads certificate files only once, when the credentials are built.
   *
   * @throws IllegalStateException if this address comes from jetcd, whose builder configures TLS
   */
  public EtcdAddress credentials(ChannelCredentials own) {
    return new EtcdAddress(
        members, channels, transport.with(requireNonNull(own, "own")), user, password);
  }

  /** Returns a copy that authenticates as an etcd user. */
  public EtcdAddress user(String name, String itsPassword) {
    return new EtcdAddress(
        members,
        channels,
        transport,
        requireNonNull(name, "name"),
        requireNonNull(itsPassword, "itsPassword"));
  }

  List<URI> members() {
    return members.stream().map(MemberUrl::uri).toList();
  }

  String user() {
    return user;
  }

  String password() {
    return password;
  }

  List<Channel> channels() {
    return channels;
  }

  /** Opens a channel to each member. The caller shuts them down. */
  List<ManagedChannel> connect() {
    List<ManagedChannel> opened = new ArrayList<>();
    try {
      // For the application's own channels to registry:/// targets.
      GrpcProviders.restore(
          "io.quorate.registry.grpc.RegistryNameResolverProvider",
          "io.quorate.registry.grpc.LeastLoadedLoadBalancerProvider");
      for (MemberUrl member : members) {
        GrpcProviders.require(member.target(), "pick_first");
        opened.add(transport.builder(member).disableRetry().build());
      }
      return List.copyOf(opened);
    } catch (LinkageError mixed) {
      throw GrpcArtifacts.mixed(mixed);
    } finally {
      if (opened.size() < members.size()) {
        opened.forEach(ManagedChannel::shutdownNow);
      }
    }
  }

  private static ManagedChannelBuilder<?> byScheme(MemberUrl member) {
    return standard(
        member,
        member.isTls() ? TlsChannelCredentials.create() : InsecureChannelCredentials.create());
  }

  private static ManagedChannelBuilder<?> standard(
      MemberUrl member, ChannelCredentials credentials) {
    return Grpc.newChannelBuilder(member.target(), credentials)
        .maxInboundMessageSize(MESSAGE_BYTES_MAX);
  }

  @Override
  public String toString() {
    return members.isEmpty() ? channels.toString() : Passwords.maskUrlsIn(members().toString());
  }
}
