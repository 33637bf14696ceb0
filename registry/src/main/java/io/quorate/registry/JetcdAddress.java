package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.ClientBuilder;
import io.quorate.core.internal.Minimum;
import io.quorate.core.internal.Passwords;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Connects a registry with the settings of a jetcd client. The application must have {@code
 * io.etcd:jetcd-core}; no other class of the registry needs it.
 *
 * <pre>{@code
 * ClientBuilder etcd = Client.builder().endpoints(urls).sslContext(tls).user(name).password(secret);
 * Registry registry = Registry.connect(JetcdAddress.of(etcd));
 * }</pre>
 *
 * <p>TLS is enabled only by the builder's TLS context, which {@code credentials} cannot replace,
 * whereas {@code user} overrides the builder's user and password. The builder's limit on messages
 * is ignored: the registry accepts responses of up to 64 MiB.
 */
public final class JetcdAddress {
  /** The target of {@code endpoints(…)}: an optional authority, then comma-separated members. */
  private static final Pattern MEMBERS = Pattern.compile("ip://([^/]*)/(.+)");

  private static final Pattern ONE_MEMBER = Pattern.compile("(?:https?://|dns:///)([^/,]+)/?");
  private static final Pattern HAS_PORT = Pattern.compile(".*:\\d+");
  private static final int DEFAULT_PORT = 2379;

  private JetcdAddress() {}

  /**
   * Returns an address with the builder's endpoints, TLS context, authority, user and password,
   * headers, interceptors, keepalive and connect timeout. The registry's keys are stored under the
   * builder's namespace, like those of the jetcd client.
   *
   * <p>The settings are copied, so later changes to the builder have no effect. A registry opens
   * its own channels and closes them when it is closed. Retries, load balancing and threads remain
   * the registry's own.
   *
   * @throws IllegalArgumentException if the builder has no endpoints, has a target that does not
   *     name its members, such as {@code dns+srv}, or has an {@code https} target but no TLS
   *     context
   * @throws IllegalStateException if a library is older than the registry supports, or jetcd's
   *     grpc-netty does not fit grpc-core
   */
  public static EtcdAddress of(ClientBuilder builder) {
    requireNonNull(builder, "builder");
    EtcdAddress.requireLibraries();
    Minimum.require(JetcdAddress.class, Minimum.JETCD);
    GrpcArtifacts.NETTY.requireCompatible();
    String target = builder.target();
    if (target == null) {
      throw new IllegalArgumentException(
          "endpoints: none (expected: the client URLs of etcd's members)");
    }
    // jetcd ignores the scheme: it uses TLS exactly if it has a context.
    boolean isTls = builder.sslContext() != null;
    if (target.startsWith("https:") && !isTls) {
      throw new IllegalArgumentException(
          ("the target '%s' uses https, but has no SSL context; call"
                  + " ClientBuilder.sslContext()")
              .formatted(Passwords.maskUrl(target)));
    }
    String authority = builder.authority();
    Matcher several = MEMBERS.matcher(target);
    Matcher one = ONE_MEMBER.matcher(target);
    List<MemberUrl> members;
    if (several.matches()) {
      members = Stream.of(several.group(2).split(",", -1)).map(each -> url(each, isTls)).toList();
      if (authority == null && !several.group(1).isEmpty()) {
        authority = several.group(1);
      }
    } else if (one.matches()) {
      members = List.of(url(one.group(1), isTls));
    } else {
      throw new IllegalArgumentException(
          "target: '%s' (expected: endpoints(…), or a target such as ip:///a:2379,b:2379)"
              .formatted(Passwords.maskUrl(target)));
    }
    EtcdAddress address = EtcdAddress.of(members, new JetcdTransport(builder, authority));
    return builder.user() == null || builder.password() == null
        ? address
        : address.user(text("user", builder.user()), text("password", builder.password()));
  }

  private static MemberUrl url(String member, boolean isTls) {
    String port = HAS_PORT.matcher(member).matches() ? "" : ":" + DEFAULT_PORT;
    return MemberUrl.parse((isTls ? "https://" : "http://") + member + port);
  }

  private static String text(String field, ByteSequence value) {
    if (!ByteString.copyFrom(value.getBytes()).isValidUtf8()) {
      throw new IllegalArgumentException(field + ": not valid text (expected: UTF-8)");
    }
    return value.toString(UTF_8);
  }
}
