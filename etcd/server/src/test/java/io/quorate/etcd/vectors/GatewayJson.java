package io.quorate.etcd.vectors;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Formats responses as JSON, in the same way as etcd's HTTP gateway. */
final class GatewayJson {
  private GatewayJson() {}

  static String write(Message message) {
    return normalized(json(message));
  }

  private static String json(Message message) {
    StringJoiner fields = new StringJoiner(", ", "{", "}");
    message
        .getAllFields()
        .forEach((field, value) ->
            fields.add("\"%s\": %s".formatted(field.getName(), json(field, value))));
    return fields.toString();
  }

  private static String json(FieldDescriptor field, Object value) {
    if (value instanceof List<?> all) {
      return all.stream()
          .map(each -> json(field, each))
          .collect(Collectors.joining(", ", "[", "]"));
    }
    return switch (field.getType()) {
      case MESSAGE -> json((Message) value);
      case BOOL -> value.toString();
      case UINT32 -> Integer.toUnsignedString((int) value);
      case UINT64 -> '"' + Long.toUnsignedString((long) value) + '"';
      case BYTES ->
          '"' + Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()) + '"';
      default -> '"' + value.toString() + '"';
    };
  }

  /**
   * Masks the values that differ between servers: ids, terms, sizes, hashes and addresses. Also
   * expands the abbreviated header of recorded responses, and unwraps streamed ones.
   */
  static String normalized(String json) {
    return json.replaceAll("\"rev=(\\d+) term=\\d+\"", "{\"revision\": \"$1\"}")
        .replace("\"rev=None term=2\"", "{}")
        .replaceAll("^\\{\"result\": (.*)}$", "$1")
        .replaceAll("\"(cluster_id|member_id)\": \"\\d+\", ", "")
        .replaceAll(",? ?\"raft_term\": \"\\d+\"", "")
        .replaceAll("\"hash\": \\d+", "\"hash\": ?")
        .replaceAll("\"(leader|lease|dbSize\\w*|raft\\w+)\": \"\\d+\"", "\"$1\": ?")
        .replaceAll("\"(bGsv|ZWwv)[\\w+/=]+\"", "\"$1?\"")
        .replaceAll("(\"members\": \\[\\{).*(}])", "$1?$2");
  }
}
