package io.quorate.gateway.internal.path;

import java.util.List;

/**
 * A path of {@code google.api.http}, such as {@code /v1/{name=shelves/*}/books:search}.
 *
 * @param segments between the slashes: literal text with its percent escapes, {@link #ONE} or
 *     {@link #REST}
 * @param verb after the colon at the end; empty if there is none
 * @param variables in the order of the path
 */
public record PathTemplate(List<String> segments, String verb, List<Variable> variables) {
  /** Matches one segment. */
  public static final String ONE = "*";

  /** Matches zero or more remaining segments. Allowed only as the last segment. */
  public static final String REST = "**";

  /** The {@link Variable#end} of a variable that extends to the end of the path. */
  public static final int TO_THE_END = -1;

  /**
   * A request field that is bound to a part of the path.
   *
   * @param field the dotted path of the field
   * @param start the index of its first segment
   * @param end the index after its last segment, or {@link #TO_THE_END}
   */
  public record Variable(String field, int start, int end) {
    /** Returns whether the variable spans one segment, in which case {@code %2F} is decoded too. */
    boolean isOneSegment() {
      return end == start + 1;
    }
  }

  /** Makes immutable copies of the lists. */
  public PathTemplate {
    segments = List.copyOf(segments);
    variables = List.copyOf(variables);
  }

  /**
   * Parses a template.
   *
   * @throws IllegalArgumentException if it is malformed; the message names the column
   */
  public static PathTemplate parse(String text) {
    return new TemplateParser(text).parse();
  }
}
