package io.quorate.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.gateway.Gateway;
import io.quorate.resilience.PolicyConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the keys that the gateway on the class path reads from its configuration file.
 *
 * <p>Each key in turn gets a mapping with an unknown field as its value. If the key is a section,
 * the error lists its fields, which are tried next. Otherwise, the error must be about that key,
 * which shows that its value is read.
 */
final class GatewayKeys {
  private static final Pattern CHOICES =
      Pattern.compile("unknown: no such \\w+ \\(expected: one of \\[?([\\w, ]+)");

  /**
   * The required fields of each section, keyed by the suffix of the section's path. Without them,
   * the section is rejected before its other fields are read.
   */
  private static final Map<String, List<String>> REQUIRED =
      Map.ofEntries(
          Map.entry("file", List.of("services: []")),
          Map.entry(
              ".services", List.of("name: a.B", "descriptors: absent.pb", "to: '127.0.0.1:1'")),
          Map.entry(".services.rules", List.of("method: C")),
          Map.entry(".http", List.of("method: C", "get: /c")),
          Map.entry(".custom", List.of("kind: HEAD")),
          Map.entry(".routes", List.of("name: a", "to: 'http://127.0.0.1:1'")),
          Map.entry(".routes.rules", List.of("path: /a")),
          Map.entry(".canary", List.of("to: 'dns:///127.0.0.1:1'", "percent: 1")),
          Map.entry(".tokens", List.of("issuer: a", "audience: b", "keys: c")),
          Map.entry(".callers.keys", List.of("name: a", "sha256: " + "a".repeat(64))),
          Map.entry(".etcd", List.of("members: []", "user: a", "password: b")),
          Map.entry(".redis", List.of("url: 'redis://127.0.0.1:1'")),
          Map.entry(".tls", List.of("certificates: gateway.crt", "key: gateway.key")),
          Map.entry(".cors", List.of("origins: []")),
          Map.entry(".proxies", List.of("addresses: []", "header: forwarded")));

  private final Set<String> keys = new TreeSet<>();
  private final Path file;

  private GatewayKeys(Path file) {
    this.file = file;
  }

  public static void main(String[] arguments) throws IOException {
    list(Path.of(arguments[0])).forEach(System.out::println);
  }

  /**
   * Returns the paths of the keys, and the settings of a policy. The directory must contain {@code
   * gateway.crt}.
   */
  static Set<String> list(Path directory) throws IOException {
    var found = new GatewayKeys(directory.resolve("gateway.yaml"));
    found.visit("", value -> value);
    found.visitPolicy();
    return found.keys;
  }

  /**
   * Tries a key and all keys below it; {@code document} returns a file in which the key has a given
   * value.
   */
  private void visit(String path, UnaryOperator<String> document) throws IOException {
    Files.writeString(file, document.apply("{unknown: {}}"));
    String error = String.valueOf(catchThrowable(() -> Gateway.routes(file)));
    assertThat(error)
        .as("the error about %s; does its section lack a required field?", path)
        .contains(": " + path.replaceFirst("\\.", ""));
    keys.add(path);
    for (String field : choices(error)) {
      String others =
          REQUIRED.entrySet().stream()
              .filter(section -> ("file" + path).endsWith(section.getKey()))
              .flatMap(section -> section.getValue().stream())
              .filter(required -> !required.startsWith(field + ":"))
              .collect(joining(", "));
      visit(
          path + "." + field,
          value -> document.apply("{%s: %s, %s}".formatted(field, value, others)));
    }
  }

  /** Lists the settings of a policy, which is written as a single string. */
  private void visitPolicy() {
    String error = String.valueOf(catchThrowable(() -> PolicyConfig.parse("unknown=1")));
    choices(error).forEach(name -> keys.add("policy " + name));
  }

  /** Returns the fields that an error offers, without a second spelling in camel case. */
  private static List<String> choices(String error) {
    Matcher listed = CHOICES.matcher(error);
    List<String> all = listed.find() ? List.of(listed.group(1).split(", ")) : List.of();
    return all.stream()
        .filter(name -> snakeCase(name).equals(name) || !all.contains(snakeCase(name)))
        .toList();
  }

  private static String snakeCase(String name) {
    return name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
  }
}
