package io.quorate.gateway.internal.json;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorDetailsProto;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * How messages are read from JSON and queries, and written as JSON.
 *
 * @param types that an {@code Any} may hold
 * @param ignoresUnknown whether fields and parameters that a message does not have are ignored, and
 *     not refused
 * @param ignoredParameters parameters of queries that belong to no field, such as an API key
 * @param writesDefaults whether fields that have their default value are written
 * @param usesProtoNames whether fields are written with their names in the {@code .proto}, and not
 *     in lower camel case
 */
public record JsonSettings(
    JsonFormat.TypeRegistry types,
    boolean ignoresUnknown,
    Set<String> ignoredParameters,
    boolean writesDefaults,
    boolean usesProtoNames) {

  /** How deep values may be nested, as in protobuf's own parsers. */
  static final int NESTING_MAX = 100;

  /** The mapping as protobuf describes it; what is unknown is refused. */
  public static JsonSettings defaults() {
    return of(List.of());
  }

  /** The same; an {@code Any} may hold what the files of these services know, or error details. */
  public static JsonSettings of(Collection<ServiceDescriptor> services) {
    JsonFormat.TypeRegistry.Builder types = JsonFormat.TypeRegistry.newBuilder();
    types.add(ErrorDetailsProto.getDescriptor().getMessageTypes());
    services.forEach(service -> add(service.getFile(), types));
    return new JsonSettings(types.build(), false, Set.of(), false, false);
  }

  /** A registry finds a file, and all that it imports, through one of its messages. */
  private static void add(FileDescriptor file, JsonFormat.TypeRegistry.Builder types) {
    types.add(file.getMessageTypes());
    if (file.getMessageTypes().isEmpty()) {
      file.getDependencies().forEach(imported -> add(imported, types));
    }
  }

  /** Copies. */
  public JsonSettings {
    ignoredParameters = Set.copyOf(ignoredParameters);
  }

  JsonFormat.Parser parser() {
    JsonFormat.Parser parser = JsonFormat.parser().usingTypeRegistry(types);
    return ignoresUnknown ? parser.ignoringUnknownFields() : parser;
  }

  /** Writes messages without spaces. */
  public JsonFormat.Printer printer() {
    JsonFormat.Printer printer =
        JsonFormat.printer().usingTypeRegistry(types).omittingInsignificantWhitespace();
    if (writesDefaults) {
      printer = printer.alwaysPrintFieldsWithNoPresence();
    }
    return usesProtoNames ? printer.preservingProtoFieldNames() : printer;
  }
}
