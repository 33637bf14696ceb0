package io.quorate.gateway.internal.json;

import io.quorate.gateway.internal.json.JsonInput.Token;
import java.util.List;

/**
 * The JSON form of {@code google.protobuf.FieldMask}, and the mask that a body implies.
 *
 * <p>The paths of an implied mask have proto names and lead to the leaves of the body. Maps, lists,
 * well-known types, {@code null} and empty objects are leaves. Ignored unknown fields and enum
 * values are not listed, and an empty body leaves the mask unset.
 */
final class FieldMasks {
  /** Bounds a mask for a recursive type, in which each path repeats the names above it. */
  private static final int INFERRED_CHARS_MAX = 64 << 10;

  private FieldMasks() {}

  /** Converts {@code "a,b.cD"} to the paths {@code a} and {@code b.c_d}. */
  static void read(JsonInput in, WireOutput out) {
    in.expect(Token.STRING, "a string of comma-separated paths, such as \"name,address.city\"");
    for (int i = in.start; i < in.end; i++) {
      if (in.text[i] != ',') {
        long mark = out.open(1);
        for (; i < in.end && in.text[i] != ','; i++) {
          byte c = in.text[i];
          if (c >= 'A' && c <= 'Z') {
            out.put('_');
            out.put(c - 'A' + 'a');
          } else {
            out.put(c);
          }
        }
        out.close(mark);
      }
    }
  }

  /** Writes one path in lower camel case, as part of a string. */
  static void writePath(byte[] path, int start, int end, JsonOutput out) {
    int from = start;
    for (int i = start; i < end; i++) {
      if (path[i] == '_') {
        out.escaped(path, from, i);
        if (i + 1 < end && path[i + 1] >= 'a' && path[i + 1] <= 'z') {
          out.put(path[++i] - 'a' + 'A');
        }
        from = i + 1;
      }
    }
    out.escaped(path, from, end);
  }

  /**
   * Adds the paths of the fields that the current object names, down to its leaves (AIP-134). Maps,
   * lists, well-known types, {@code null} and empty objects are leaves.
   *
   * @param chars the length of all paths so far
   * @return the length of all paths afterwards
   */
  static int infer(JsonInput in, MessageTable type, String prefix, List<String> paths, int chars) {
    int total = chars;
    boolean isEmpty = true;
    while (in.nextMember()) {
      isEmpty = false;
      Field field = type.names.find(in);
      boolean isObject = in.next() == Token.OBJECT;
      if (field == null || (!field.isRepeated && new ScalarReader().isUnknownEnum(field, in))) {
        in.skip(); // If it is ignored rather than rejected, the mask must not clear the field.
        continue;
      }
      String path = (prefix.isEmpty() ? "" : prefix + ".") + field.descriptor.getName();
      if (isObject
          && field.isMessage
          && !field.isRepeated
          && field.message().form == JsonForm.OBJECT) {
        total = infer(in, field.message(), path, paths, total);
      } else {
        in.skip();
        total = add(path, paths, total);
      }
    }
    return isEmpty && !prefix.isEmpty() ? add(prefix, paths, total) : total;
  }

  private static int add(String path, List<String> paths, int chars) {
    if (chars + path.length() > INFERRED_CHARS_MAX) {
      throw new InvalidRequestException(
          "update_mask",
          "is missing, and a mask derived from the body would exceed 64 KiB; send"
              + " the field mask explicitly");
    }
    paths.add(path);
    return chars + path.length();
  }
}
