package io.quorate.registry.grpc;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.quorate.core.internal.Minimum;
import io.quorate.registry.Registry;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves {@code registry:///SERVICE} to the instances of a service, and {@code
 * registry:///SERVICE?version=2} to those with that metadata. gRPC loads the provider from the
 * class path; pass the registry to each channel:
 *
 * <pre>{@code
 * Grpc.newChannelBuilder("registry:///orders", credentials)
 *     .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry)
 *     .build();
 * }</pre>
 */
public final class RegistryNameResolverProvider extends NameResolverProvider {
  /**
   * gRPC initializes every provider when the first channel is built, and an error here would fail
   * all of the application's channels. Before gRPC 1.70 the type of the keys does not exist.
   */
  private static final boolean HAS_KEYS =
      Minimum.GRPC_DISCOVERY.violation(RegistryNameResolverProvider.class).isEmpty();

  /** The registry that a channel resolves its target in. */
  @SuppressWarnings("NullAway") // Null only where no registry can be created.
  public static final NameResolver.Args.Key<Registry> REGISTRY =
      HAS_KEYS ? NameResolver.Args.Key.create("io.quorate.registry") : null;

  /**
   * The service config of a channel, in the form that {@code
   * ManagedChannelBuilder.defaultServiceConfig} takes: timeouts, retries and so on. gRPC ignores
   * the default config when a resolver supplies one, as this resolver does. A config without a load
   * balancing policy gets the registry's.
   */
  @SuppressWarnings("NullAway") // As above.
  public static final NameResolver.Args.Key<Map<String, ?>> SERVICE_CONFIG =
      HAS_KEYS ? NameResolver.Args.Key.create("io.quorate.registry.service_config") : null;

  private static final String SCHEME = "registry";

  /** Below that of DNS, which resolves targets without a scheme. */
  private static final int PRIORITY = 4;

  /** Creates the provider. gRPC's service loader calls this; applications need not. */
  public RegistryNameResolverProvider() {}

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!SCHEME.equals(target.getScheme())) {
      return null;
    }
    Minimum.require(RegistryNameResolverProvider.class, Minimum.GRPC_DISCOVERY);
    Registry registry = args.getArg(REGISTRY);
    if (registry == null) {
      throw new IllegalArgumentException(
          "%s: the channel has no registry; pass one with setNameResolverArg(REGISTRY, …)"
              .formatted(target));
    }
    return new RegistryNameResolver(Target.of(target), registry, args);
  }
}
