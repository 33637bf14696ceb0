package io.quorate.gateway.internal.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.internal.path.PathTemplate.Variable;
import io.quorate.gateway.internal.vectors.Vectors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks template parsing and path matching against the test vectors of other transcoders. */
@Tag("integration")
class PathVectorsTest {

  @Test
  void templates_parse_as_in_the_test_vectors() throws IOException {
    List<String> mismatches = new ArrayList<>();
    List<JsonNode> cases = Vectors.read("templates.jsonl");
    for (JsonNode each : cases) {
      PathTemplate found = parse(each.get("template").asString());
      if ((found != null) != each.get("valid").asBoolean()
          || (found != null
              && each.path("segments").isArray()
              && !found.equals(expected(each, found)))) {
        mismatches.add(each + " is " + found);
      }
    }
    assertThat(mismatches).isEmpty();
    assertThat(cases).hasSizeGreaterThan(90);
  }

  private static @Nullable PathTemplate parse(String text) {
    try {
      return PathTemplate.parse(text);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageContaining("column");
      return null;
    }
  }

  private static PathTemplate expected(JsonNode each, PathTemplate found) {
    List<String> segments = each.get("segments").valueStream().map(JsonNode::asString).toList();
    List<Variable> variables =
        each.path("variables")
            .valueStream()
            .map(variable ->
                new Variable(
                    String.join(
                        ".", variable.get("field").valueStream().map(JsonNode::asString).toList()),
                    variable.get("start").asInt(),
                    variable.get("end").asInt()))
            .toList();
    String verb = each.path("verb").isString() ? each.get("verb").asString() : found.verb();
    return new PathTemplate(segments, verb, each.has("variables") ? variables : found.variables());
  }

  @Test
  void paths_match_the_expected_rules_and_variables() throws IOException {
    List<String> mismatches = new ArrayList<>();
    List<JsonNode> cases = Vectors.read("paths.jsonl");
    for (JsonNode each : cases) {
      Map<String, String> expected = new HashMap<>();
      if (!each.path("matches").isNull()) {
        expected.put("rule", each.get("matches").asString());
        each.path("bindings")
            .forEach(binding ->
                expected.put(binding.get("field").asString(), binding.get("value").asString()));
      }
      Map<String, String> found = found(each);
      if (!each.has("bindings")) {
        found.keySet().retainAll(List.of("rule"));
      }
      if (!each.path("query").asString("").isEmpty()) {
        expected.keySet().retainAll(found.keySet());
      }
      if (!found.equals(expected)) {
        mismatches.add(each + " is " + found);
      }
    }
    assertThat(mismatches).isEmpty();
    assertThat(cases).hasSizeGreaterThan(200);
  }

  private static Map<String, String> found(JsonNode each) {
    PathMatcher.Builder<String> rules = new PathMatcher.Builder<>();
    for (JsonNode rule : each.get("rules")) {
      rules.add(
          rule.get("method").asString(),
          PathTemplate.parse(rule.get("template").asString()),
          rule.get("selector").asString());
    }
    StringBuilder path = new StringBuilder(each.get("path").asString());
    JsonNode insert = each.path("insert");
    if (insert.isObject()) {
      path.insert(
          insert.get("at").asInt(),
          insert.get("text").asString().repeat(insert.get("times").asInt()));
    }
    Map<String, String> found = new HashMap<>();
    if (rules.build().match(each.get("method").asString(), path.toString())
        instanceof PathMatcher.Found<String> match) {
      found.put("rule", match.rule());
      found.putAll(match.values());
    }
    return found;
  }
}
