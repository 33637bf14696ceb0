package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.UUID;

/**
 * The format of the etcd keys and values in which another service discovery library stores
 * instances. Pass a layout to {@link Registry#withLayout} to discover their services, and to
 * register instances that their clients can discover. Immutable.
 *
 * <pre>{@code
 * Registry goZero = registry.withLayout(ServiceLayout.hostPort(""));
 * ServiceView users = goZero.view("user.rpc"); // reads user.rpc/7587869 = 10.0.0.7:8080
 * }</pre>
 *
 * <p>Two layouts are supported, {@link #endpoints} and {@link #hostPort}. In both, the keys of a
 * service start with {@code PREFIX/SERVICE/}, and a view reads values of either format. Neither
 * layout stores an instance's status, which has three consequences: a registered instance has a key
 * only while it is {@code SERVING}; {@link Registry#drain} is not supported; and instances that
 * disappear are never {@linkplain ServiceSnapshot#held() kept in a view by self-preservation},
 * because a deleted key is also how an instance shuts down gracefully.
 *
 * <p>The prefix has at most 1,000 characters. With an empty one, {@link Registry#services} reads
 * the name of every key in etcd. A {@code Metadata} value that is not an object becomes the entry
 * {@code metadata}, and {@code Op} is ignored, as it is by etcd's resolver.
 */
public final class ServiceLayout {
  private static final int PREFIX_CHARS_MAX = 1_000;

  private enum Format {
    QUORATE,
    ENDPOINTS,
    HOST_PORT
  }

  private final Format format;

  /** The prefix of all keys, which is empty or ends with a slash. */
  private final String root;

  private final String protocol;

  private ServiceLayout(Format format, String prefix, String protocol) {
    if (requireNonNull(prefix, "prefix").length() > PREFIX_CHARS_MAX
        || prefix.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "prefix: '%s' (expected: at most %d characters, and no control characters)"
              .formatted(prefix, PREFIX_CHARS_MAX));
    }
    if (requireNonNull(protocol, "protocol").isBlank()) {
      throw new IllegalArgumentException("protocol: blank (expected: a name such as http)");
    }
    this.format = format;
    this.root = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    this.protocol = protocol;
  }

  /**
   * Returns the layout of etcd's Go package {@code naming/endpoints}, which its gRPC resolver
   * reads: the key {@code PREFIX/SERVICE/ID} with the value {@code
   * {"Op":0,"Addr":"host:port","Metadata":null}}. Go clients dial {@code etcd:///PREFIX/SERVICE}.
   *
   * @param prefix the part of the keys before the service's name, with or without the final slash;
   *     may be empty
   */
  public static ServiceLayout endpoints(String prefix) {
    return new ServiceLayout(Format.ENDPOINTS, prefix, Instance.GRPC);
  }

  /**
   * Returns the layout of go-zero: the key {@code PREFIX/SERVICE/NUMBER} with the value {@code
   * host:port}. go-zero's setting {@code Etcd.Key} is {@code PREFIX/SERVICE}. As in go-zero, an
   * instance is identified by its address, which becomes its id in views.
   *
   * @param prefix the part of the keys before the service's name, with or without the final slash;
   *     empty for a key such as {@code user.rpc}
   */
  public static ServiceLayout hostPort(String prefix) {
    return new ServiceLayout(Format.HOST_PORT, prefix, Instance.GRPC);
  }

  /** Returns the registry's own layout. */
  static ServiceLayout quorate(String prefix) {
    return new ServiceLayout(Format.QUORATE, prefix, Instance.GRPC);
  }

  /**
   * Returns a copy for services that use another protocol than the default, {@code grpc}. These
   * layouts store only one port per instance, and {@code name} selects which entry of {@link
   * Instance#ports} that is.
   */
  public ServiceLayout protocol(String name) {
    return new ServiceLayout(format, root, name);
  }

  /**
   * Returns whether this is the registry's own layout. Only that layout stores an instance's status
   * and owner, and lets operators drain instances.
   */
  boolean isQuorate() {
    return format == Format.QUORATE;
  }

  /** Returns the prefix of the keys of all services. */
  String root() {
    return root;
  }

  /** Returns the prefix of the keys of a service. */
  ByteString prefix(String service) {
    return ByteString.copyFromUtf8(root + service + "/");
  }

  /**
   * Returns a name for the view of a service that is unique per layout and valid as a file name.
   */
  String viewName(String service) {
    return isQuorate() ? service : service + "@" + Long.toHexString(digest(toString()));
  }

  /**
   * Returns the key of an instance.
   *
   * @throws IllegalArgumentException if this layout cannot describe the instance
   */
  ByteString key(Instance instance) {
    if (!isQuorate() && !instance.ports().containsKey(protocol)) {
      throw new IllegalArgumentException(
          "ports: %s (expected: one named %s, or another protocol in the layout)"
              .formatted(instance.ports(), protocol));
    }
    // In go-zero's layout a key ends with a number, usually the etcd lease id. This registry's
    // lease can change and is shared between instances, so use a hash of the instance id instead,
    // unless the id is already a number. A restarted instance then replaces its own key.
    String id = instance.id();
    String name = format == Format.HOST_PORT && !id.matches("\\d{1,18}") ? "" + digest(id) : id;
    return prefix(instance.service()).concat(ByteString.copyFromUtf8(name));
  }

  /** Throws an {@link IllegalArgumentException} if etcd could never store the instance. */
  void requireStorable(Instance instance) {
    requireUnicode("host", instance.host());
    requireUnicode("zone", instance.zone());
    instance.ports().keySet().forEach(name -> requireUnicode("port " + name, name));
    instance
        .metadata()
        .forEach((name, value) -> requireUnicode("metadata " + name, name + "=" + value));
    // With one status for all, a change of status is never rejected.
    ByteString value = write(instance.status(Instance.Status.SERVING), "", 0);
    RequestLimit.require("instance", value.size(), RequestLimit.BYTES_MAX);
  }

  private static void requireUnicode(String field, String text) {
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          field + ": an unpaired surrogate (expected: Unicode text)");
    }
  }

  private static long digest(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getMostSignificantBits() >>> 1;
  }

  /**
   * Encodes the value to store under an instance's key. Returns no bytes if the key must be absent,
   * which is how a layout without a status represents an instance that is not serving.
   */
  ByteString write(Instance instance, String owner, long epoch) {
    if (isQuorate()) {
      return StoredInstance.of(instance, owner, epoch).write();
    }
    Integer port = instance.ports().get(protocol);
    if (port == null || instance.status() != Instance.Status.SERVING) {
      return ByteString.EMPTY;
    }
    return ByteString.copyFromUtf8(
        format == Format.ENDPOINTS
            ? EndpointValue.json(instance, port)
            : EndpointValue.address(instance.host(), port));
  }

  /**
   * Reads a value of any of the formats.
   *
   * @param name the part of the key after {@link #prefix}
   * @throws RuntimeException with the reason, if the value describes no instance
   */
  Instance read(String service, String name, ByteString value) {
    String text = value.toStringUtf8().strip();
    StoredInstance stored = text.startsWith("{") ? StoredInstance.read(value) : null;
    if (stored != null && stored.host() != null) {
      return stored.instance(service, isQuorate() || Instance.isId(name) ? name : stored.host());
    }
    Instance endpoint = EndpointValue.read(service, protocol, text);
    boolean isKeyTheId = isQuorate() || (format == Format.ENDPOINTS && Instance.isId(name));
    return isKeyTheId ? endpoint.id(name) : endpoint;
  }

  @Override
  public String toString() {
    return "ServiceLayout[%s, prefix=%s, protocol=%s]".formatted(format, root, protocol);
  }
}
