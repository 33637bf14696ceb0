package io.quorate.gateway.internal.json;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The options for converting between JSON and protobuf messages.
 *
 * @param types the types that an {@code Any} may hold
 * @param ignoresUnknown whether unknown fields, enum values and query parameters are ignored rather
 *     than rejected
 * @param ignoredParameters query parameters that set no field, such as an API key. An entry that
 *     ends in {@code *} covers all parameters with that prefix, except those that name a field.
 * @param writesDefaults whether fields without presence are written even at their default value
 * @param usesProtoNames whether fields are written with their names in the {@code .proto} file
 *     rather than in lower camel case
 * @param infersUpdateMask whether a PATCH request without {@code update_mask} gets one that lists
 *     the fields in its body
 */
public record JsonSettings(
    MessageTypes types,
    boolean ignoresUnknown,
    Set<String> ignoredParameters,
    boolean writesDefaults,
    boolean usesProtoNames,
    boolean infersUpdateMask) {

  /** The maximum nesting of objects and arrays, as in protobuf's own parsers. */
  static final int NESTING_MAX = 100;

  /** Copies the set. */
  public JsonSettings {
    ignoredParameters = Set.copyOf(ignoredParameters);
  }

  /** Returns the standard mapping, in which an {@code Any} holds well-known and error types. */
  public static JsonSettings defaults() {
    return ofFiles(List.of());
  }

  /** Returns the standard mapping, with the types of these services' files and their imports. */
  public static JsonSettings of(Collection<ServiceDescriptor> services) {
    return ofFiles(services.stream().map(ServiceDescriptor::getFile).toList());
  }

  /** Returns the standard mapping, with the types of these files and their imports. */
  public static JsonSettings ofFiles(Collection<FileDescriptor> files) {
    return new JsonSettings(new MessageTypes(files), false, Set.of(), false, false, false);
  }

  /** Returns settings with the same types and these options. */
  public JsonSettings with(
      boolean ignoresUnknown,
      Set<String> ignoredParameters,
      boolean writesDefaults,
      boolean usesProtoNames,
      boolean infersUpdateMask) {
    return new JsonSettings(
        types, ignoresUnknown, ignoredParameters, writesDefaults, usesProtoNames, infersUpdateMask);
  }

  boolean hasIgnoredPrefix(String parameter) {
    return ignoredParameters.stream()
        .anyMatch(entry ->
            entry.endsWith("*") && parameter.regionMatches(0, entry, 0, entry.length() - 1));
  }
}
