package io.quorate.gateway.internal.config;

import com.google.api.AnnotationsProto;
import com.google.api.HttpBodyProto;
import com.google.api.HttpProto;
import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.rpc.StatusProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A set of {@code .proto} file descriptors that may import each other. */
final class DescriptorFiles {
  private static final ExtensionRegistry EXTENSIONS = ExtensionRegistry.newInstance();

  static {
    AnnotationsProto.registerAllExtensions(EXTENSIONS);
  }

  /**
   * A service and the files of its descriptor set, whose types an {@code Any} may hold.
   *
   * @param skipped the reason for each file that cannot be built; the service needs none of them
   */
  record Service(ServiceDescriptor descriptor, List<FileDescriptor> files, List<String> skipped) {}

  /** The files that can be built, and the reason for each that cannot. */
  private record Contents(List<FileDescriptor> usable, List<String> skipped) {}

  private final DescriptorCache cache;
  private final Map<String, FileDescriptorProto> files = new LinkedHashMap<>();
  private final Map<String, FileDescriptor> built = new HashMap<>();

  /** The files whose imports are being built, to detect a file that imports itself. */
  private final Set<String> building = new HashSet<>();

  // Computed on first use, once for all services of the set. No file is added afterwards.
  private final Map<String, FileDescriptorProto> byService = new HashMap<>();
  private @Nullable Contents contents;

  DescriptorFiles(DescriptorCache cache) {
    this.cache = cache;
  }

  /** Parses the output of {@code protoc --descriptor_set_out}. */
  static DescriptorFiles ofSet(byte[] set, DescriptorCache cache) {
    DescriptorFiles files = new DescriptorFiles(cache);
    try {
      FileDescriptorSet.parseFrom(set, EXTENSIONS).getFileList().forEach(files::add);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "is not a descriptor set; create one with protoc --descriptor_set_out", e);
    }
    return files;
  }

  /** Returns whether both sets have equal files, in any order. */
  boolean hasSameFiles(DescriptorFiles other) {
    return files.equals(other.files);
  }

  /** Adds a single file, as server reflection returns it. */
  void addSerialized(ByteString file) {
    try {
      add(FileDescriptorProto.parseFrom(file, EXTENSIONS));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("a descriptor cannot be read", e);
    }
  }

  /** Returns the names of imported files that the set lacks. */
  Set<String> missing() {
    Set<String> missing = new TreeSet<>();
    files.values().forEach(file -> missing.addAll(file.getDependencyList()));
    missing.removeAll(files.keySet());
    missing.removeIf(name -> bundled(name) != null);
    return missing;
  }

  private void add(FileDescriptorProto file) {
    files.put(file.getName(), cache.intern(file));
  }

  /**
   * Finds a service.
   *
   * @throws IllegalArgumentException if the set lacks the service or a file that it imports
   */
  Service service(String name) {
    if (byService.isEmpty()) {
      files.values().forEach(this::indexServices);
    }
    FileDescriptorProto file = byService.get(name);
    if (file == null) {
      throw new IllegalArgumentException(
          "has no service " + name + "; check the name, or add its descriptor to the set");
    }
    ServiceDescriptor service =
        file(file.getName()).findServiceByName(name.substring(prefix(file).length()));
    if (contents == null) {
      contents = buildAll();
    }
    return new Service(service, contents.usable, contents.skipped);
  }

  private void indexServices(FileDescriptorProto file) {
    file.getServiceList()
        .forEach(each -> byService.putIfAbsent(prefix(file) + each.getName(), file));
  }

  private static String prefix(FileDescriptorProto file) {
    return file.getPackage().isEmpty() ? "" : file.getPackage() + ".";
  }

  private Contents buildAll() {
    List<FileDescriptor> usable = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    for (String name : files.keySet()) {
      try {
        usable.add(file(name));
      } catch (IllegalArgumentException e) {
        skipped.add(name + ": the set " + e.getMessage());
      }
    }
    return new Contents(usable, skipped);
  }

  private FileDescriptor file(String name) {
    FileDescriptor known = built.getOrDefault(name, bundled(name));
    if (known != null) {
      return known;
    }
    FileDescriptorProto file = files.get(name);
    if (file == null || !building.add(name)) {
      throw new IllegalArgumentException(
          "lacks " + name + "; generate the set with protoc --include_imports");
    }
    try {
      FileDescriptor descriptor =
          cache.build(file, file.getDependencyList().stream().map(this::file).toList());
      built.put(name, descriptor);
      return descriptor;
    } catch (DescriptorValidationException e) {
      throw new IllegalArgumentException(
          "contains an invalid file descriptor: " + e.getMessage(), e);
    } finally {
      building.remove(name);
    }
  }

  /**
   * Files that come with protobuf and gRPC, which descriptor sets often leave out. Each is parsed
   * when it is first asked for.
   */
  private static @Nullable FileDescriptor bundled(String name) {
    return switch (name) {
      case "google/protobuf/any.proto" -> AnyProto.getDescriptor();
      case "google/protobuf/api.proto" -> ApiProto.getDescriptor();
      case "google/protobuf/descriptor.proto" -> DescriptorProtos.getDescriptor();
      case "google/protobuf/duration.proto" -> DurationProto.getDescriptor();
      case "google/protobuf/empty.proto" -> EmptyProto.getDescriptor();
      case "google/protobuf/field_mask.proto" -> FieldMaskProto.getDescriptor();
      case "google/protobuf/source_context.proto" -> SourceContextProto.getDescriptor();
      case "google/protobuf/struct.proto" -> StructProto.getDescriptor();
      case "google/protobuf/timestamp.proto" -> TimestampProto.getDescriptor();
      case "google/protobuf/type.proto" -> TypeProto.getDescriptor();
      case "google/protobuf/wrappers.proto" -> WrappersProto.getDescriptor();
      case "google/api/annotations.proto" -> AnnotationsProto.getDescriptor();
      case "google/api/http.proto" -> HttpProto.getDescriptor();
      case "google/api/httpbody.proto" -> HttpBodyProto.getDescriptor();
      case "google/rpc/status.proto" -> StatusProto.getDescriptor();
      default -> null;
    };
  }
}
