package io.quorate.gateway.internal.builtin;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The visible descriptors of all routes, by file name, symbol and extension.
 *
 * <p>Upstreams are built independently, so two of them may have different files of the same name.
 * The later one is served as {@code 2/NAME}, unless the earlier one declares all that it does.
 */
final class DescriptorIndex {
  private final Set<String> services = new TreeSet<>();
  private final Map<String, FileDescriptorProto> files = new HashMap<>();
  private final Map<String, String> symbols = new HashMap<>();
  private final Map<String, Map<Integer, String>> extensions = new HashMap<>();

  DescriptorIndex(List<ServiceDescriptor> routed, Predicate<MethodDescriptor> isHidden) {
    Map<FileDescriptor, String> names = new LinkedHashMap<>();
    routed.forEach(service -> collect(service.getFile(), names));
    Visibility visibility = new Visibility(routed, names.keySet(), isHidden);
    for (FileDescriptor file : List.copyOf(names.keySet())) {
      FileDescriptorProto.Builder visible = visibility.of(file).clearDependency();
      file.getDependencies()
          .forEach(each -> visible.addDependency(requireNonNull(names.get(each))));
      names.put(file, add(visible));
    }
  }

  /** Adds a file after its imports. */
  private static void collect(FileDescriptor file, Map<FileDescriptor, String> names) {
    if (!names.containsKey(file)) {
      file.getDependencies().forEach(each -> collect(each, names));
      names.put(file, file.getName());
    }
  }

  /** Indexes a file, and returns the name under which it is served. */
  private String add(FileDescriptorProto.Builder file) {
    Set<String> declared = symbols(file.build());
    String name = file.getName();
    for (int copy = 2; files.containsKey(name); copy++) {
      // Copies of Google's files differ by release, and clients fail on duplicate definitions.
      if (name.startsWith("google/") || symbols(files.get(name)).containsAll(declared)) {
        return name;
      }
      name = copy + "/" + file.getName();
    }
    FileDescriptorProto added = file.setName(name).build();
    files.put(name, added);
    declared.forEach(symbol -> symbols.putIfAbsent(symbol, added.getName()));
    added.getServiceList().forEach(service -> services.add(prefix(added) + service.getName()));
    addExtensions(added.getExtensionList(), added.getMessageTypeList(), name);
    return name;
  }

  private void addExtensions(
      List<FieldDescriptorProto> fields, List<DescriptorProto> messages, String file) {
    for (FieldDescriptorProto field : fields) {
      extensions
          .computeIfAbsent(field.getExtendee().replaceFirst("^\\.", ""), type -> new TreeMap<>())
          .putIfAbsent(field.getNumber(), file);
    }
    messages.forEach(
        each -> addExtensions(each.getExtensionList(), each.getNestedTypeList(), file));
  }

  private static String prefix(FileDescriptorProto file) {
    return file.getPackage().isEmpty() ? "" : file.getPackage() + ".";
  }

  private static Set<String> symbols(FileDescriptorProto file) {
    Set<String> found = new HashSet<>();
    for (ServiceDescriptorProto service : file.getServiceList()) {
      String name = prefix(file) + service.getName();
      found.add(name);
      service.getMethodList().forEach(method -> found.add(name + "." + method.getName()));
    }
    // A file declares types and extensions just as a message does.
    DescriptorProto.Builder scope =
        DescriptorProto.newBuilder()
            .addAllNestedType(file.getMessageTypeList())
            .addAllEnumType(file.getEnumTypeList())
            .addAllExtension(file.getExtensionList());
    addSymbols(prefix(file), scope.build(), found);
    return found;
  }

  private static void addSymbols(String prefix, DescriptorProto scope, Set<String> found) {
    scope.getFieldList().forEach(field -> found.add(prefix + field.getName()));
    scope.getExtensionList().forEach(field -> found.add(prefix + field.getName()));
    for (EnumDescriptorProto type : scope.getEnumTypeList()) {
      found.add(prefix + type.getName());
      type.getValueList().forEach(value -> found.add(prefix + value.getName()));
    }
    for (DescriptorProto type : scope.getNestedTypeList()) {
      found.add(prefix + type.getName());
      addSymbols(prefix + type.getName() + ".", type, found);
    }
  }

  Set<String> services() {
    return services;
  }

  @Nullable String fileOf(String symbol) {
    return symbols.get(symbol);
  }

  /** Returns the files that extend a message, by field number. */
  Map<Integer, String> extensionsOf(String type) {
    return extensions.getOrDefault(type, Map.of());
  }

  /** Returns a file followed by its transitive imports, or nothing if it is unknown. */
  List<FileDescriptorProto> withImports(@Nullable String name) {
    List<FileDescriptorProto> found = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    if (name != null && files.containsKey(name)) {
      found.add(files.get(name));
    }
    for (int i = 0; i < found.size(); i++) {
      for (String imported : found.get(i).getDependencyList()) {
        if (seen.add(imported)) {
          found.add(requireNonNull(files.get(imported)));
        }
      }
    }
    return found;
  }
}
