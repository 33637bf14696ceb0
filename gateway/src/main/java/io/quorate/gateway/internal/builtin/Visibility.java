package io.quorate.gateway.internal.builtin;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides what reflection reveals. It leaves out services without a route, hidden methods, and the
 * top-level types that only hidden methods use, whose names would give those methods away.
 */
final class Visibility {
  private final Set<String> methods = new HashSet<>();
  private final Set<String> hiddenTypes = new HashSet<>();

  /** Takes the routed services, and their files with all imports. */
  Visibility(
      List<ServiceDescriptor> services,
      Collection<FileDescriptor> files,
      Predicate<MethodDescriptor> isHidden) {
    Deque<GenericDescriptor> hidden = new ArrayDeque<>();
    Deque<GenericDescriptor> shown = new ArrayDeque<>();
    for (ServiceDescriptor service : services) {
      for (MethodDescriptor method : service.getMethods()) {
        boolean isShown = !isHidden.test(method);
        (isShown ? shown : hidden).addAll(List.of(method.getInputType(), method.getOutputType()));
        if (isShown) {
          methods.add(method.getFullName());
        }
      }
    }
    hiddenTypes.addAll(reachable(hidden));
    for (FileDescriptor file : files) {
      shown.addAll(file.getExtensions());
      file.getMessageTypes().stream().filter(this::isShown).forEach(shown::add);
    }
    hiddenTypes.removeAll(reachable(shown));
  }

  /** Returns the names of all that these elements contain or refer to, at any depth. */
  private static Set<String> reachable(Deque<GenericDescriptor> open) {
    Set<GenericDescriptor> seen = new HashSet<>();
    Set<String> names = new HashSet<>();
    for (GenericDescriptor next = open.poll(); next != null; next = open.poll()) {
      if (!seen.add(next)) {
        continue;
      }
      names.add(next.getFullName());
      if (next instanceof Descriptor message) {
        open.addAll(message.getFields());
        open.addAll(message.getExtensions());
        open.addAll(message.getNestedTypes());
        if (message.getContainingType() != null) {
          open.add(message.getContainingType());
        }
      } else if (next instanceof FieldDescriptor field) {
        open.add(field.getContainingType());
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
          open.add(field.getMessageType());
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
          Descriptor owner = field.getEnumType().getContainingType();
          open.add(owner == null ? field.getEnumType() : owner);
        }
      }
    }
    return names;
  }

  /** Google's types reveal nothing, and clients expect their files to be complete. */
  private boolean isShown(GenericDescriptor type) {
    return !hiddenTypes.contains(type.getFullName()) || type.getFullName().startsWith("google.");
  }

  /** Returns the visible part of a file. */
  FileDescriptorProto.Builder of(FileDescriptor file) {
    FileDescriptorProto.Builder visible =
        file.toProto().toBuilder().clearService().clearMessageType().clearEnumType();
    file.getMessageTypes().stream()
        .filter(this::isShown)
        .forEach(type -> visible.addMessageType(type.toProto()));
    file.getEnumTypes().stream()
        .filter(this::isShown)
        .forEach(type -> visible.addEnumType(type.toProto()));
    for (ServiceDescriptor service : file.getServices()) {
      var kept = service.toProto().toBuilder().clearMethod();
      service.getMethods().stream()
          .filter(method -> methods.contains(method.getFullName()))
          .forEach(method -> kept.addMethod(method.toProto()));
      if (kept.getMethodCount() > 0) {
        visible.addService(kept);
      }
    }
    // Comments refer to elements by position, and may describe those that were removed.
    return visible.build().equals(file.toProto()) ? visible : visible.clearSourceCodeInfo();
  }
}
