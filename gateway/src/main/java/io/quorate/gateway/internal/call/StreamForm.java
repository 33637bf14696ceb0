package io.quorate.gateway.internal.call;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The framing of a server stream's messages in an HTTP response body. */
enum StreamForm {
  /** An array: {@code [{…},{…}]}. */
  ARRAY("application/json", "[", "", ",", "", "]", " ", ""),

  /** Newline-delimited JSON: a message on each line. */
  LINES("application/x-ndjson", "", "", "", "\n", "", " ", ""),

  /** Server-sent events, for the {@code EventSource} API of browsers. */
  EVENTS(
      "text/event-stream",
      "",
      "data: ",
      "",
      "\n\n",
      "",
      ":\n\n",
      "event: end\nid: " + StreamForm.END_ID + "\ndata:\n\n"),

  /** The raw data of each {@code google.api.HttpBody}. The first message sets the content type. */
  RAW("application/octet-stream", "", "", "", "", "", "", "");

  /** The id of the last event of a completed stream. A browser sends it back when it reconnects. */
  static final String END_ID = "quorate-end";

  private static final Pattern WEIGHT = Pattern.compile(";\\s*q=([01](?:\\.\\d{0,3})?)");

  final String contentType;
  final String start;
  final String before;
  final String between;
  final String after;
  final String end;

  /** Text that parsers ignore between two messages. */
  final String heartbeat;

  /** Written before {@link #end} if the call has succeeded. */
  final String completed;

  StreamForm(
      String contentType,
      String start,
      String before,
      String between,
      String after,
      String end,
      String heartbeat,
      String completed) {
    this.contentType = contentType;
    this.start = start;
    this.before = before;
    this.between = between;
    this.after = after;
    this.end = end;
    this.heartbeat = heartbeat;
    this.completed = completed;
  }

  /**
   * Negotiates the framing from the {@code Accept} header (RFC 9110 §12.5.1). The highest weight
   * wins, and ties go to the framing that is easiest to parse incrementally. The default is {@link
   * #ARRAY}.
   */
  static StreamForm accepted(List<CharSequence> accept) {
    List<String> ranges = List.of(String.join(",", accept).toLowerCase(Locale.ROOT).split(","));
    StreamForm best = ARRAY;
    double highest = 0;
    for (StreamForm form : List.of(EVENTS, LINES, ARRAY)) {
      for (String range : ranges) {
        if (range.split(";", 2)[0].strip().equals(form.contentType) && weight(range) > highest) {
          best = form;
          highest = weight(range);
        }
      }
    }
    return best;
  }

  private static double weight(String range) {
    Matcher weight = WEIGHT.matcher(range);
    return weight.find() ? Double.parseDouble(weight.group(1)) : 1;
  }

  /** Formats an error as the last element of a stream. */
  String error(String json) {
    return this == EVENTS
        ? "event: error\n" + before + json + after
        : before + "{\"error\":" + json + "}" + after;
  }
}
