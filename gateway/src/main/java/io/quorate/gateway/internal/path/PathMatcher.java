package io.quorate.gateway.internal.path;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.internal.path.PathTemplate.Variable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Matches the method and path of a request against a trie of path templates.
 *
 * <p>The most specific rule wins: from left to right, a literal takes precedence over {@code *},
 * and {@code *} over {@code **}. Text after the last colon is a custom verb if a rule with that
 * verb matches; otherwise it is part of the last segment. A rule replaces an earlier one with the
 * same method and path.
 *
 * <p>Immutable. A traversal visits each node at most once.
 *
 * <p>An empty segment matches only {@code **}, and {@code ..} is rejected even if escaped. Escapes
 * are compared by their meaning, and variables are decoded as UTF-8. Method overrides are ignored.
 *
 * @param <R> the value associated with a rule
 */
public final class PathMatcher<R> {
  /** The wildcard that matches every HTTP method. */
  public static final String ANY_METHOD = "*";

  /** The result of matching a request. */
  public sealed interface Result<R> {}

  /**
   * A rule matches.
   *
   * @param values the values of the path variables, by field name
   */
  public record Found<R>(R rule, Map<String, String> values) implements Result<R> {}

  /**
   * Only rules of other methods match.
   *
   * @param allowed their methods, sorted
   */
  public record OtherMethods<R>(Set<String> allowed) implements Result<R> {}

  /** No rule matches. */
  public record NotFound<R>() implements Result<R> {}

  private record Rule<R>(PathTemplate template, R rule) {}

  private static final class Node<R> {
    final Map<String, Node<R>> literals = new HashMap<>();
    @Nullable Node<R> one;
    @Nullable Node<R> rest;

    /** Rules that end here, by verb and method. */
    final Map<String, Map<String, Rule<R>>> ends = new HashMap<>();

    @Nullable Rule<R> end(String verb, String method, Set<String> others) {
      Map<String, Rule<R>> methods = ends.getOrDefault(verb, Map.of());
      Rule<R> found = methods.getOrDefault(method, methods.get(ANY_METHOD));
      if (found == null) {
        others.addAll(methods.keySet());
      }
      return found;
    }
  }

  /** Collects rules. */
  public static final class Builder<R> {
    private final Node<R> root = new Node<>();
    private final Set<String> verbs = new HashSet<>();

    /**
     * Adds a rule.
     *
     * @return the rule that it replaces, or null
     */
    public @Nullable R add(String method, PathTemplate template, R rule) {
      Node<R> node = root;
      for (String segment : template.segments()) {
        node = child(node, segment);
      }
      verbs.add(template.verb());
      Rule<R> replaced =
          node.ends
              .computeIfAbsent(template.verb(), key -> new HashMap<>())
              .put(method, new Rule<>(template, rule));
      return replaced == null ? null : replaced.rule;
    }

    private static <R> Node<R> child(Node<R> node, String segment) {
      return switch (segment) {
        case PathTemplate.ONE -> {
          node.one = node.one == null ? new Node<>() : node.one;
          yield requireNonNull(node.one);
        }
        case PathTemplate.REST -> {
          node.rest = node.rest == null ? new Node<>() : node.rest;
          yield requireNonNull(node.rest);
        }
        default -> node.literals.computeIfAbsent(PercentCode.decode(segment), key -> new Node<>());
      };
    }

    /** Returns the matcher. The builder must not be used afterwards. */
    public PathMatcher<R> build() {
      return new PathMatcher<>(root, verbs);
    }
  }

  /**
   * The input of a traversal. {@code others} collects the methods of rules that match only the
   * path.
   */
  private record Search(List<String> segments, String verb, String method, Set<String> others) {}

  private final Node<R> root;
  private final Set<String> verbs;

  private PathMatcher(Node<R> root, Set<String> verbs) {
    this.root = root;
    this.verbs = verbs;
  }

  /**
   * Finds the most specific rule for a request.
   *
   * @param path the percent-encoded path, without the query
   * @throws IllegalArgumentException if it has an invalid escape or a {@code ..} segment
   */
  public Result<R> match(String method, String path) {
    if (!path.startsWith("/")) {
      return new NotFound<>();
    }
    List<String> raw = split(path);
    Set<String> others = new TreeSet<>();
    int colon = raw.isEmpty() ? -1 : raw.getLast().lastIndexOf(':');
    if (colon >= 0) {
      String verb = raw.getLast().substring(colon + 1);
      if (!verb.isEmpty() && verbs.contains(verb)) {
        List<String> before = new ArrayList<>(raw);
        before.set(raw.size() - 1, raw.getLast().substring(0, colon));
        Result<R> found = match(method, before, verb, others);
        if (found instanceof Found) {
          return found;
        }
      }
    }
    return match(method, raw, "", others);
  }

  /** Splits a path into undecoded segments, ignoring a trailing slash. */
  private static List<String> split(String path) {
    List<String> segments = new ArrayList<>();
    for (int from = 1; from < path.length(); ) {
      int slash = path.indexOf('/', from);
      int end = slash < 0 ? path.length() : slash;
      segments.add(path.substring(from, end));
      from = end + 1;
    }
    return segments;
  }

  private Result<R> match(String method, List<String> raw, String verb, Set<String> others) {
    List<String> decoded = new ArrayList<>(raw);
    decoded.replaceAll(PercentCode::decode);
    if (decoded.contains("..")) {
      // Prevent path traversal: a proxy or service could resolve ".." to a different path.
      throw new IllegalArgumentException(String.join("/", raw) + " (expected: no \"..\")");
    }
    Rule<R> found = find(root, 0, new Search(decoded, verb, method, others));
    if (found != null) {
      return new Found<>(found.rule, values(found.template, raw, decoded));
    }
    return others.isEmpty() ? new NotFound<>() : new OtherMethods<>(others);
  }

  private static <R> @Nullable Rule<R> find(Node<R> node, int at, Search search) {
    Rule<R> found = null;
    if (at == search.segments.size()) {
      found = node.end(search.verb, search.method, search.others);
    } else {
      String segment = search.segments.get(at);
      Node<R> literal = node.literals.get(segment);
      if (literal != null) {
        found = find(literal, at + 1, search);
      }
      if (found == null && node.one != null && !segment.isEmpty()) {
        found = find(node.one, at + 1, search);
      }
    }
    if (found == null && node.rest != null) {
      found = node.rest.end(search.verb, search.method, search.others);
    }
    return found;
  }

  private static Map<String, String> values(
      PathTemplate template, List<String> raw, List<String> decoded) {
    Map<String, String> values = new LinkedHashMap<>();
    for (Variable variable : template.variables()) {
      int end = variable.end() == PathTemplate.TO_THE_END ? raw.size() : variable.end();
      values.put(
          variable.field(),
          variable.isOneSegment()
              ? decoded.get(variable.start())
              : PercentCode.decodeExceptSlashes(
                  String.join("/", raw.subList(variable.start(), end))));
    }
    return values;
  }
}
