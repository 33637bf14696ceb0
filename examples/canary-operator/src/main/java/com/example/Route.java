package com.example;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * One route in the text of a gateway's file. An edit replaces text at the positions that the parser
 * reports, so comments, formatting and other routes stay as they are.
 */
record Route(String file, String name, MappingNode node) {

  /** Finds an entry of {@code routes} or {@code services}; throws if the file is not YAML. */
  static Optional<Route> find(String file, String name) {
    Optional<Node> root;
    try {
      root = new Compose(LoadSettings.builder().build()).composeString(file);
    } catch (YamlEngineException e) {
      String problem = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
      throw Spec.invalid("key", problem, "a file in YAML");
    }
    return root.stream()
        .flatMap(top -> Stream.of("routes", "services").flatMap(key -> field(top, key).stream()))
        .flatMap(list -> items(list.getValueNode()).stream())
        .filter(route -> field(route, "name").filter(f -> is(f.getValueNode(), name)).isPresent())
        .findFirst()
        .map(route -> new Route(file, name, (MappingNode) route));
  }

  boolean hasCanary() {
    return field(node, "canary").isPresent();
  }

  /** Sets the canary, as one line before {@code to}. */
  Route withCanary(String target, int percent) {
    if (hasCanary()) {
      return withoutCanary().withCanary(target, percent);
    }
    Mark to = to().getKeyNode().getStartMark().orElseThrow();
    String newline = file.contains("\r\n") ? "\r\n" : "\n";
    String separator = isFlow(node) ? ", " : newline + " ".repeat(to.getColumn());
    String canary = "canary: {to: \"" + target + "\", percent: " + percent + "}" + separator;
    return parse(file.substring(0, offset(to)) + canary + file.substring(offset(to)));
  }

  Route withoutCanary() {
    if (!hasCanary()) {
      return this;
    }
    NodeTuple canary = field(node, "canary").orElseThrow();
    String before = before(canary);
    String after = after(canary.getValueNode());
    return !isFlow(node) && before.substring(before.lastIndexOf('\n') + 1).isBlank()
        ? parse(before.replaceFirst("\\R *\\z", "") + after)
        : parse(before + after.replaceFirst("\\A\\s*,?\\s*", ""));
  }

  Route withTarget(String target) {
    return parse(before(to()) + "to: \"" + target + "\"" + after(to().getValueNode()));
  }

  /** An alias has the position of its anchor, so replacing either would change other routes. */
  private NodeTuple to() {
    return field(node, "to")
        .filter(to -> to.getValueNode().getAnchor().isEmpty())
        .filter(to -> items(to.getValueNode()).stream().allMatch(i -> i.getAnchor().isEmpty()))
        .orElseThrow(() -> Spec.invalid("route", name, "a route whose to has no anchor or alias"));
  }

  private Route parse(String edited) {
    return find(edited, name).orElseThrow();
  }

  private String before(NodeTuple field) {
    return file.substring(0, offset(field.getKeyNode().getStartMark().orElseThrow()));
  }

  /** A block collection ends at the next token, which would include the comments before that. */
  private String after(Node value) {
    return switch (value) {
      case MappingNode map when !isFlow(map) -> after(map.getValue().getLast().getValueNode());
      case SequenceNode list when !isFlow(list) -> after(list.getValue().getLast());
      default -> {
        String upToEnd = file.substring(0, offset(value.getEndMark().orElseThrow()));
        yield file.substring(upToEnd.stripTrailing().length());
      }
    };
  }

  private int offset(Mark mark) {
    return file.offsetByCodePoints(0, mark.getIndex());
  }

  private static Optional<NodeTuple> field(Node node, String key) {
    return node instanceof MappingNode map
        ? map.getValue().stream().filter(field -> is(field.getKeyNode(), key)).findFirst()
        : Optional.empty();
  }

  private static List<Node> items(Node node) {
    return node instanceof SequenceNode list ? list.getValue() : List.of(node);
  }

  private static boolean is(Node node, String text) {
    return node instanceof ScalarNode scalar && scalar.getValue().equals(text);
  }

  private static boolean isFlow(CollectionNode<?> node) {
    return node.getFlowStyle() == FlowStyle.FLOW;
  }
}
