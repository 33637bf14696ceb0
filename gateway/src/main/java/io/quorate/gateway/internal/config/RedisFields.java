package io.quorate.gateway.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.gateway.internal.guard.RedisAccess;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the key {@code redis}: a URL, or a mapping with {@code url} and further settings. */
final class RedisFields {
  private static final Pattern URL =
      Pattern.compile(
          "(?<scheme>rediss?)://(?:(?<user>[^:@/]*):(?<password>.*)@)?(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{0,4}))?");
  private static final int PORT = 6379;
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private RedisFields() {}

  static RedisAccess read(YamlValue value) {
    YamlFields fields =
        value.fieldsOrFirst("url", "cluster", "user", "password", "prefix", "timeout");
    List<Matcher> urls =
        fields.required("url").someItems("a URL").stream().map(RedisFields::url).toList();
    Matcher first = urls.getFirst();
    boolean isCluster = fields.flag("cluster", false);
    if (urls.size() > 1
        && (!isCluster || urls.stream().map(each -> each.group("scheme")).distinct().count() > 1)) {
      throw fields
          .required("url")
          .problem("several URLs", "one, or cluster: true and the same scheme in all");
    }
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
    return new RedisAccess(
        urls.stream()
            .map(each -> InetSocketAddress.createUnresolved(each.group("host"), port(each)))
            .toList(),
        isCluster,
        first.group("scheme").equals("rediss"),
        database,
        fields.text("user").or(() -> part(first, "user")),
        fields.text("password").or(() -> part(first, "password")),
        fields.text("prefix").orElse("quorate-gateway"),
        timeout);
  }

  private static Matcher url(YamlValue value) {
    Matcher url = URL.matcher(value.text());
    if (!url.matches()
        || port(url) < 1
        || port(url) > 65_535
        || value.text().matches(".*%(?!\\p{XDigit}{2}).*")) {
      throw value.wrong("redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS");
    }
    return url;
  }

  private static int port(Matcher url) {
    return part(url, "port").map(Integer::parseInt).orElse(PORT);
  }

  private static Optional<String> part(Matcher url, String name) {
    return Optional.ofNullable(url.group(name))
        .filter(text -> !text.isEmpty())
        .map(text -> URLDecoder.decode(text.replace("+", "%2B"), UTF_8));
  }
}
