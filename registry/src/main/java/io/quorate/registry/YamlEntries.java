package io.quorate.registry;

import io.quorate.core.internal.YamlErrors;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Flattens a YAML document into the entries of a configuration. It works on the parser's node tree,
 * so scalars keep their text and no tag can create an object.
 *
 * <p>Duplicate names, several documents, custom tags and more than 64 levels are rejected. An error
 * names the file and the line.
 */
final class YamlEntries {
  private static final int DEPTH_MAX = 64;
  private static final int ALIASES_MAX = 1_000;
  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

  private final String source;
  private final Map<String, String> entries = new TreeMap<>();

  /** Each mapping is merged once: repeated merge keys could otherwise take exponential time. */
  private final IdentityHashMap<MappingNode, Map<String, Node>> merged = new IdentityHashMap<>();

  /** The size of the entries so far, which aliases can make far greater than the document. */
  private long characters;

  private YamlEntries(String source) {
    this.source = source;
  }

  /**
   * Returns the entries of a document.
   *
   * @throws IllegalArgumentException if it is invalid; names the source and, if known, the line
   */
  static Map<String, String> parse(String text, String source) {
    YamlEntries yaml = new YamlEntries(source);
    List<Node> documents = yaml.compose(text);
    if (documents.size() > 1) {
      throw yaml.invalid(documents.get(1), "a second document", "one");
    }
    for (Node root : documents) {
      if (!(root instanceof MappingNode mapping)) {
        throw yaml.invalid(root, "not a mapping", "NAME: VALUE");
      }
      yaml.fields(mapping, 0).forEach((name, value) -> yaml.flatten(name, value, 1));
    }
    return yaml.entries;
  }

  /** Returns the documents that are not empty. */
  private List<Node> compose(String text) {
    LoadSettings settings =
        LoadSettings.builder()
            .setSchema(new FailsafeSchema())
            // They are rejected below, with their line.
            .setAllowNonScalarKeys(true)
            .setMaxAliasesForCollections(ALIASES_MAX)
            // With a smaller buffer, the parser needs quadratic time for a long scalar.
            .setBufferSize(text.length() + 1)
            .build();
    List<Node> documents = new ArrayList<>();
    try {
      new Compose(settings).composeAllFromString(text).forEach(documents::add);
    } catch (MarkedYamlEngineException e) {
      Optional<Mark> mark = e.getProblemMark().or(e::getContextMark);
      // The exception is not kept as the cause, because it quotes the line.
      String found =
          YamlErrors.problem(e.getProblem())
              + mark.map(at -> " at column " + (at.getColumn() + 1)).orElse("")
              + e.getContextMark()
                  .map(at -> ", in a value from line " + (at.getLine() + 1))
                  .orElse("");
      throw new IllegalArgumentException(
          mark.flatMap(at -> YamlErrors.wrongWhitespace(text, at.getLine()))
              .map(cause -> place(mark) + cause)
              .orElse(message(mark, found, "YAML")));
    } catch (YamlEngineException | NumberFormatException e) {
      // The parser throws the latter for an escape sequence that exceeds an int.
      throw new IllegalArgumentException(
          message(Optional.empty(), YamlErrors.problem(e.getMessage()), "YAML"));
    } catch (StackOverflowError e) {
      // The parser is recursive, and has no limit of its own.
      throw new IllegalArgumentException(
          message(Optional.empty(), "nested too deeply", "at most " + DEPTH_MAX + " levels"), e);
    }
    documents.removeIf(YamlEntries::isNull);
    return documents;
  }

  private static boolean isNull(Node node) {
    return node instanceof ScalarNode scalar
        && scalar.isPlain()
        && NULLS.contains(scalar.getValue());
  }

  private void flatten(String name, Node node, int depth) {
    requireDepth(node, depth);
    if (!node.getTag().getValue().startsWith(Tag.PREFIX)) {
      throw invalid(node, YamlErrors.key(name) + ": a tag", "a value without a tag, or quotes");
    }
    if (node instanceof MappingNode mapping && !fields(mapping, depth).isEmpty()) {
      fields(mapping, depth)
          .forEach((key, value) ->
              flatten(name + (key.startsWith("[") ? "" : ".") + key, value, depth + 1));
    } else if (node instanceof SequenceNode sequence && !sequence.getValue().isEmpty()) {
      for (int i = 0; i < sequence.getValue().size(); i++) {
        flatten(name + "[" + i + "]", sequence.getValue().get(i), depth + 1);
      }
    } else {
      String value = node instanceof ScalarNode scalar && !isNull(node) ? scalar.getValue() : "";
      count(node, name.length() + value.length());
      if (entries.put(name, value) != null) {
        throw invalid(node, YamlErrors.key(name) + ": defined twice", "once");
      }
    }
  }

  /**
   * Returns the fields of a mapping. Its own override merged ones, and earlier merges later ones.
   */
  private Map<String, Node> fields(MappingNode mapping, int depth) {
    Map<String, Node> known = merged.get(mapping);
    if (known != null) {
      return known;
    }
    requireDepth(mapping, depth);
    Map<String, Node> fields = new LinkedHashMap<>();
    List<Node> bases = new ArrayList<>();
    for (NodeTuple each : mapping.getValue()) {
      Node value = each.getValueNode();
      if (!(each.getKeyNode() instanceof ScalarNode key)) {
        throw invalid(each.getKeyNode(), "a collection as a key", "a name");
      }
      if (key.isPlain() && key.getValue().contains("\u00A0")) {
        // YAML does not count it as indentation, so the key would end up at the wrong level.
        throw invalid(key, "a no-break space in a key", "ordinary spaces, or quotes");
      }
      if (key.isPlain() && key.getValue().equals("<<")) {
        bases.addAll(value instanceof SequenceNode several ? several.getValue() : List.of(value));
      } else if (fields.put(key.getValue(), value) != null) {
        throw invalid(key, YamlErrors.key(key.getValue()) + ": defined twice", "once");
      }
    }
    for (Node each : bases) {
      if (!(each instanceof MappingNode base)) {
        throw invalid(each, "<<: not a mapping", "an alias of a mapping");
      }
      fields(base, depth + 1).forEach(fields::putIfAbsent);
    }
    count(mapping, fields.size());
    merged.put(mapping, fields);
    return fields;
  }

  private void count(Node node, int more) {
    characters += more;
    if (characters > Configuration.BYTES_MAX) {
      throw invalid(node, "too large", "at most " + Configuration.BYTES_MAX + " bytes of entries");
    }
  }

  private void requireDepth(Node node, int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid(node, "recursive or nested too deeply", "at most " + DEPTH_MAX + " levels");
    }
  }

  private IllegalArgumentException invalid(Node node, String found, String expected) {
    return new IllegalArgumentException(message(node.getStartMark(), found, expected));
  }

  private String message(Optional<Mark> mark, String found, String expected) {
    return "%s%s (expected: %s)".formatted(place(mark), found, expected);
  }

  private String place(Optional<Mark> mark) {
    return source + mark.map(at -> ":" + (at.getLine() + 1)).orElse("") + ": ";
  }
}
