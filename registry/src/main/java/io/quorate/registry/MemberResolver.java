package io.quorate.registry;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a host name with an underscore, which gRPC's DNS resolver rejects. gRPC refreshes the
 * name after a failed connection, and with backoff after a failed lookup.
 */
final class MemberResolver extends NameResolver {
  private static final String SCHEME = "quorate-etcd-member";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private final MemberUrl member;
  private final SynchronizationContext context;

  /** Null before the start and after the shutdown. Confined to the context, like the next field. */
  private @Nullable Listener2 listener;

  private boolean isResolving;

  private MemberResolver(MemberUrl member, SynchronizationContext context) {
    this.member = member;
    this.context = context;
  }

  /** Returns a gRPC target that this resolver handles. The first call registers it with gRPC. */
  static String target(MemberUrl member) {
    return SCHEME + ":///" + member.host() + ":" + member.port();
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public @Nullable NameResolver newNameResolver(URI target, Args args) {
      return SCHEME.equals(target.getScheme())
          ? new MemberResolver(
              MemberUrl.parse("http:/" + target.getPath()), args.getSynchronizationContext())
          : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** Returns the lowest priority, so that it never resolves targets without a scheme. */
    @Override
    protected int priority() {
      return 0;
    }
  }

  @Override
  public String getServiceAuthority() {
    return member.host() + ":" + member.port();
  }

  @Override
  public void start(Listener2 started) {
    listener = started;
    refresh();
  }

  @Override
  public void refresh() {
    if (!isResolving) {
      isResolving = true;
      Thread.startVirtualThread(() -> {
        StatusOr<List<EquivalentAddressGroup>> addresses = lookUp();
        context.execute(() -> report(addresses));
      });
    }
  }

  private StatusOr<List<EquivalentAddressGroup>> lookUp() {
    try {
      return StatusOr.fromValue(
          Stream.of(InetAddress.getAllByName(member.host()))
              .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, member.port())))
              .toList());
    } catch (UnknownHostException unknown) {
      return StatusOr.fromStatus(
          Status.UNAVAILABLE
              .withDescription("Unable to resolve host " + member.host())
              .withCause(unknown));
    }
  }

  private void report(StatusOr<List<EquivalentAddressGroup>> addresses) {
    isResolving = false;
    if (listener != null) {
      listener.onResult2(ResolutionResult.newBuilder().setAddressesOrError(addresses).build());
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }
}
