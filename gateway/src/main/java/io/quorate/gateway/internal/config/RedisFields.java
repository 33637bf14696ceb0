package io.quorate.gateway.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.gateway.internal.guard.RedisAccess;
import io.quorate.gateway.internal.http.ClientTls;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the key {@code redis}: a URL, or a mapping with {@code url} and further settings. */
final class RedisFields {
  private static final Pattern URL =
      Pattern.compile(
          "(?<scheme>rediss?)://(?:(?<user>[^:@/]*):(?<password>.*)@)?(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{0,4}))?");
  private static final int PORT = 6379;
  private static final int SENTINEL_PORT = 26_379;
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private RedisFields() {}

  /** Returns a supplier that reads the TLS files anew, and throws if one cannot be used. */
  static Supplier<RedisAccess> read(YamlValue value, List<String> warnings) {
    YamlFields fields =
        value.fieldsOrFirst(
            "url",
            "cluster",
            "sentinel",
            "sentinel_password",
            "tls",
            "user",
            "password",
            "prefix",
            "timeout");
    boolean isCluster = fields.flag("cluster", false);
    Optional<String> sentinel = sentinel(fields, isCluster, warnings);
    List<Matcher> urls = urls(fields.required("url"), isCluster || sentinel.isPresent());
    Matcher first = urls.getFirst();
    int database = part(first, "database").map(Integer::parseInt).orElse(0);
    if (isCluster && database != 0) {
      throw fields.required("url").problem("database " + database, "0 in a cluster");
    }
    Duration timeout = fields.parse("timeout", RouteFields::duration).orElse(TIMEOUT);
    if (timeout.compareTo(Duration.ofMinutes(1)) > 0) {
      throw fields.required("timeout").wrong("at most 1min");
    }
    if (RedisFields.class.getResource("/redis/clients/jedis/RedisClient.class") == null) {
      throw value.problem("no Redis client", "redis.clients:jedis 8 on the class path");
    }
    int port = sentinel.isPresent() ? SENTINEL_PORT : PORT;
    List<InetSocketAddress> nodes =
        urls.stream()
            .map(each -> InetSocketAddress.createUnresolved(each.group("host"), port(each, port)))
            .toList();
    Optional<Supplier<ClientTls>> tls = tls(fields, first.group("scheme").equals("rediss"));
    Optional<String> sentinelPassword = sentinelPassword(fields);
    Optional<String> user = fields.text("user").or(() -> part(first, "user"));
    Optional<String> password = fields.text("password").or(() -> part(first, "password"));
    String prefix = fields.text("prefix").orElse("quorate-gateway");
    return () ->
        new RedisAccess(
            nodes,
            isCluster,
            sentinel,
            sentinelPassword,
            tls.map(Supplier::get),
            database,
            user,
            password,
            prefix,
            timeout);
  }

  private static Optional<String> sentinel(
      YamlFields fields, boolean isCluster, List<String> warnings) {
    if (fields.has("sentinel") && isCluster) {
      throw fields
          .required("sentinel")
          .error("cannot be combined with cluster: true; remove one of them");
    }
    Optional<String> name = fields.text("sentinel");
    if (name.filter(text -> text.matches("(?i)true|false")).isPresent()) {
      warnings.add(
          fields.required("sentinel").place()
              + "redis.sentinel: the value is used as the primary's name, not as a boolean;"
              + " set that name, such as sentinel: mymaster, or remove the key");
    }
    return name;
  }

  private static Optional<String> sentinelPassword(YamlFields fields) {
    Optional<YamlValue> password = fields.optional("sentinel_password");
    if (password.isPresent() && !fields.has("sentinel")) {
      throw password
          .get()
          .error("applies only to Redis Sentinel; add sentinel: NAME, or remove the password");
    }
    return password.map(YamlValue::text);
  }

  private static Optional<Supplier<ClientTls>> tls(YamlFields fields, boolean isEncrypted) {
    YamlValue tls = fields.optional("tls").orElse(null);
    if (tls == null) {
      return isEncrypted ? Optional.of(() -> ClientTls.DEFAULTS) : Optional.empty();
    }
    if (!isEncrypted) {
      throw tls.error("a redis:// URL is not encrypted; use rediss://, or remove the tls settings");
    }
    return Optional.of(UpstreamTls.readWithoutName(tls)::load);
  }

  private static List<Matcher> urls(YamlValue value, boolean allowsSeveral) {
    List<Matcher> urls = value.someItems("a URL").stream().map(RedisFields::url).toList();
    if (urls.size() > 1
        && (!allowsSeveral
            || urls.stream().map(each -> each.group("scheme")).distinct().count() > 1)) {
      throw value.problem(
          "several URLs", "one, or the same scheme in all, with cluster: true or sentinel: NAME");
    }
    return urls;
  }

  private static Matcher url(YamlValue value) {
    Matcher url = URL.matcher(value.text());
    if (!url.matches()
        || port(url, PORT) < 1
        || port(url, PORT) > 65_535
        || value.text().matches(".*%(?!\\p{XDigit}{2}).*")) {
      throw value.wrong("redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS");
    }
    return url;
  }

  private static int port(Matcher url, int byDefault) {
    return part(url, "port").map(Integer::parseInt).orElse(byDefault);
  }

  private static Optional<String> part(Matcher url, String name) {
    return Optional.ofNullable(url.group(name))
        .filter(text -> !text.isEmpty())
        .map(text -> URLDecoder.decode(text.replace("+", "%2B"), UTF_8));
  }
}
