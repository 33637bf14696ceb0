package io.quorate.registry;

import io.quorate.core.internal.ClassPath;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a gRPC transport that does not fit grpc-core. Maven resolves each artifact separately,
 * and such a transport fails on a background thread at its first connection, after which the
 * registry would retry forever.
 */
enum GrpcArtifacts {
  API("grpc-api", "io.grpc.Channel"),
  CORE("grpc-core", "io.grpc.internal.GrpcUtil"),
  NETTY("grpc-netty", "io.grpc.netty.NegotiationType"),
  NETTY_SHADED("grpc-netty-shaded", "io.grpc.netty.shaded.io.grpc.netty.NegotiationType");

  private static final Logger log = LoggerFactory.getLogger(GrpcArtifacts.class);

  private static final String REMEDY = "import io.grpc:grpc-bom to give all artifacts one version";

  /** Transports from 1.80 on, such as that of jetcd 0.8.7, link with the newer cores we test. */
  private static final int COMPATIBLE_MINOR_MIN = 80;

  private final String artifact;
  private final String marker;

  GrpcArtifacts(String artifact, String marker) {
    this.artifact = artifact;
    this.marker = marker;
  }

  /** Checks the transport that gRPC prefers, and warns if the other one is broken. */
  static void requireDefaultTransport() {
    if (NETTY_SHADED.version().isEmpty()) {
      NETTY.requireCompatible();
    } else {
      NETTY_SHADED.requireCompatible();
      NETTY.mismatch().ifPresent(why -> log.warn("registry.grpc.mixed why={}", why));
    }
  }

  /** Throws {@link IllegalStateException} if this transport is too old for grpc-core. */
  void requireCompatible() {
    Optional<String> mismatch = mismatch();
    if (mismatch.isPresent()) {
      throw new IllegalStateException(mismatch.get());
    }
  }

  /** Explains an error that was thrown while a channel was built. */
  static IllegalStateException mixed(LinkageError cause) {
    String versions =
        Stream.of(values())
            .flatMap(each -> each.version().map(found -> found + " of " + each.artifact).stream())
            .collect(Collectors.joining(", "));
    return new IllegalStateException(
        "gRPC: %s are incompatible; %s".formatted(versions, REMEDY), cause);
  }

  private Optional<String> mismatch() {
    return CORE.version()
        .flatMap(core ->
            version()
                .filter(own -> minor(own) != minor(core) && minor(own) < COMPATIBLE_MINOR_MIN)
                .map(own ->
                    "gRPC: %s of %s (expected: %s, like grpc-core); %s"
                        .formatted(own, artifact, core, REMEDY)));
  }

  private Optional<String> version() {
    return new ClassPath(GrpcArtifacts.class.getClassLoader()).version(artifact, marker);
  }

  private static int minor(String version) {
    return Integer.parseInt(version.split("\\.")[1]);
  }
}
