package io.quorate.gateway.internal.docs;

import com.google.gson.JsonObject;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The comments of {@code .proto} files, which {@code protoc --include_source_info} keeps. */
final class Comments {
  private final Map<FileDescriptor, Map<List<Integer>, String>> files = new HashMap<>();

  /** Returns the comment before or else after a declaration; empty if it has none. */
  String of(GenericDescriptor element) {
    return files
        .computeIfAbsent(element.getFile(), Comments::index)
        .getOrDefault(path(element), "");
  }

  /** Sets the {@code description} of an object to the comment, if there is one. */
  JsonObject describe(JsonObject object, GenericDescriptor element) {
    String comment = of(element);
    if (!comment.isEmpty()) {
      object.addProperty("description", comment);
    }
    return object;
  }

  private static Map<List<Integer>, String> index(FileDescriptor file) {
    Map<List<Integer>, String> comments = new HashMap<>();
    for (Location each : file.toProto().getSourceCodeInfo().getLocationList()) {
      String text =
          each.hasLeadingComments() ? each.getLeadingComments() : each.getTrailingComments();
      if (!text.isBlank()) {
        comments.put(List.copyOf(each.getPathList()), text.stripTrailing().stripIndent().strip());
      }
    }
    return comments;
  }

  /** A path alternates field numbers of {@code descriptor.proto} with indexes. */
  private static List<Integer> path(@Nullable GenericDescriptor element) {
    return switch (element) {
      case ServiceDescriptor it -> path(null, 6, it.getIndex());
      case MethodDescriptor it -> path(it.getService(), 2, it.getIndex());
      case FieldDescriptor it -> path(it.getContainingType(), 2, it.getIndex());
      case Descriptor it ->
          path(it.getContainingType(), it.getContainingType() == null ? 4 : 3, it.getIndex());
      case EnumDescriptor it ->
          path(it.getContainingType(), it.getContainingType() == null ? 5 : 4, it.getIndex());
      case null, default -> List.of();
    };
  }

  private static List<Integer> path(@Nullable GenericDescriptor parent, int field, int index) {
    List<Integer> path = new ArrayList<>(path(parent));
    path.addAll(List.of(field, index));
    return path;
  }
}
