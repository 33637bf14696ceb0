package io.quorate.testkit.crash;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The choices of one run, in the form of a replay string. {@code v1:4=2,9=1} selects alternative 2
 * at choice point 4, alternative 1 at point 9, and 0 (no fault) everywhere else. Immutable.
 */
final class Script {
  private static final String VERSION = "v1:";

  private final SortedMap<Integer, Integer> codes;

  private Script(SortedMap<Integer, Integer> codes) {
    this.codes = Collections.unmodifiableSortedMap(codes);
  }

  static final class Builder {
    private final SortedMap<Integer, Integer> codes = new TreeMap<>();

    void put(int at, int code) {
      if (code != 0) {
        codes.put(at, code);
      }
    }

    Script build() {
      return new Script(new TreeMap<>(codes));
    }
  }

  /**
   * Parses a replay string.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Script parse(String text) {
    if (!text.matches("v1:([0-9]{1,6}=[0-9]{1,6}(,[0-9]{1,6}=[0-9]{1,6})*)?")) {
      throw new IllegalArgumentException(
          "replay: \"%s\" (expected: v1:POINT=CHOICE,POINT=CHOICE,… as a violation prints it)"
              .formatted(text));
    }
    Builder script = new Builder();
    String pairs = text.substring(VERSION.length());
    if (!pairs.isEmpty()) {
      for (String pair : pairs.split(",", -1)) {
        int equals = pair.indexOf('=');
        script.put(
            Integer.parseInt(pair.substring(0, equals)),
            Integer.parseInt(pair.substring(equals + 1)));
      }
    }
    return script.build();
  }

  /** Returns the candidates for shrinking, each of which omits one choice. */
  List<Script> shorter() {
    List<Script> shorter = new ArrayList<>();
    for (Integer at : codes.keySet()) {
      SortedMap<Integer, Integer> fewer = new TreeMap<>(codes);
      fewer.remove(at);
      shorter.add(new Script(fewer));
    }
    return shorter;
  }

  /** Returns the {@link Choices} that replay this script. */
  Choices choices() {
    return new Choices() {
      @Override
      int decideFault(int at, int[] codes, int count) {
        int code = codeAt(at);
        for (int i = 0; i < count; i++) {
          if (codes[i] == code) {
            return code;
          }
        }
        throw mismatch(at, code);
      }

      @Override
      int decideAlternative(int at, int count) {
        int code = codeAt(at);
        if (code >= count) {
          throw mismatch(at, code);
        }
        return code;
      }

      @Override
      int skipChoice(int at) {
        if (codeAt(at) != 0) {
          throw mismatch(at, codeAt(at));
        }
        return 0;
      }
    };
  }

  private int codeAt(int at) {
    return codes.getOrDefault(at, 0);
  }

  /** Thrown when a script selects an alternative that its choice point does not have. */
  static final class MismatchException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    MismatchException(String message) {
      super(message);
    }
  }

  private MismatchException mismatch(int at, int code) {
    return new MismatchException(
        "replay: %s selects alternative %d at choice point %d, which has no such alternative; use a replay string printed for"
                .formatted(this, code, at)
            + " the same protocol, input and configuration");
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(VERSION);
    for (Map.Entry<Integer, Integer> choice : codes.entrySet()) {
      text.append(text.length() == VERSION.length() ? "" : ",")
          .append(String.format(Locale.ROOT, "%d=%d", choice.getKey(), choice.getValue()));
    }
    return text.toString();
  }
}
