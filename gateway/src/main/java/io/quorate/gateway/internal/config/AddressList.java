package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves a list of {@code HOST:PORT} entries for gRPC, which has no target syntax for one. */
final class AddressList extends NameResolverProvider {
  private static final String SCHEME = "list";
  private static final String PREFIX = SCHEME + ":///";

  /** The target to give to gRPC, whose URI parser would reject the brackets of IPv6 addresses. */
  static final String URI_FOR_GRPC = PREFIX + "servers";

  private final List<URI> servers = new ArrayList<>();

  /** Creates the provider for a target that {@link #target} has returned. */
  AddressList(String target) {
    for (String each : target.substring(PREFIX.length()).split(",", -1)) {
      servers.add(server(each));
    }
  }

  /** Returns the gRPC target of a {@code to} field. */
  static String target(YamlValue to) {
    List<YamlValue> items = to.someItems("a target, or a list of HOST:PORT");
    return items.size() == 1
        ? items.getFirst().text()
        : items.stream()
            .map(each -> each.parse(AddressList::server).getAuthority())
            .collect(Collectors.joining(",", PREFIX, ""));
  }

  @SuppressWarnings("deprecation") // The alternative is a registration for the whole process.
  void installIn(ManagedChannelBuilder<?> builder) {
    builder.nameResolverFactory(this);
  }

  static boolean isTarget(String target) {
    return target.startsWith(PREFIX);
  }

  private static URI server(String text) {
    URI uri =
        text.matches("([\\w.-]+|\\[[\\da-fA-F:.]+]):\\d{1,5}") ? URI.create("//" + text) : null;
    if (uri == null || uri.getHost() == null || uri.getPort() > 65_535) {
      throw new IllegalArgumentException("\"%s\" (expected: HOST:PORT in a list)".formatted(text));
    }
    return uri;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new NameResolver() {
      private final AtomicBoolean isResolving = new AtomicBoolean();
      private volatile @Nullable Listener2 listener;

      @Override
      public String getServiceAuthority() {
        return servers.getFirst().getAuthority();
      }

      @Override
      public void start(Listener2 started) {
        listener = started;
        refresh();
      }

      @Override
      public void refresh() {
        Listener2 to = listener;
        if (to != null && !isResolving.getAndSet(true)) {
          requireNonNull(args.getOffloadExecutor())
              .execute(() -> {
                try {
                  resolve(to);
                } finally {
                  isResolving.set(false);
                }
              });
        }
      }

      @Override
      public void shutdown() {
        listener = null;
      }
    };
  }

  /** A host that cannot be resolved does not affect the others. */
  private void resolve(NameResolver.Listener2 listener) {
    List<EquivalentAddressGroup> groups = new ArrayList<>();
    Status failure = Status.UNAVAILABLE.withDescription("no host of the list can be resolved");
    for (URI server : servers) {
      Attributes name =
          Attributes.newBuilder()
              .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, server.getAuthority())
              .build();
      try {
        for (InetAddress each : InetAddress.getAllByName(server.getHost())) {
          groups.add(
              new EquivalentAddressGroup(new InetSocketAddress(each, server.getPort()), name));
        }
      } catch (UnknownHostException e) {
        failure = failure.withCause(e);
      }
    }
    if (groups.isEmpty()) {
      listener.onError(failure);
    } else {
      listener.onResult(
          NameResolver.ResolutionResult.newBuilder()
              .setAddressesOrError(StatusOr.fromValue(groups))
              .build());
    }
  }
}
