package io.quorate.gateway.internal.json;

import com.google.protobuf.ApiProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.StatusProto;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The message types that an {@code Any} may hold, and the transcoder's tables for all types in use.
 * Both are computed on first use, which keeps startup and reloads short. Thread-safe.
 *
 * <p>For a descriptor set, the types are those of all files in it, whether or not the service
 * imports them. If two routes declare a type with the same name, the earlier route's is used.
 */
public final class MessageTypes {
  private final List<FileDescriptor> files;
  private final Map<Descriptor, MessageTable> tables = new ConcurrentHashMap<>();
  private final Map<EnumDescriptor, NameIndex<EnumValueDescriptor>> enums =
      new ConcurrentHashMap<>();
  private volatile @Nullable Map<String, Descriptor> byName;

  MessageTypes(Collection<FileDescriptor> files) {
    this.files = List.copyOf(files);
  }

  /** Returns whether these are the types of exactly those files. */
  public boolean isOf(List<FileDescriptor> others) {
    return files.equals(others);
  }

  MessageTable table(Descriptor message) {
    return tables.computeIfAbsent(message, each -> new MessageTable(each, this));
  }

  NameIndex<EnumValueDescriptor> values(EnumDescriptor type) {
    return enums.computeIfAbsent(
        type,
        each -> {
          Map<String, EnumValueDescriptor> values = new HashMap<>();
          each.getValues().forEach(value -> values.put(value.getName(), value));
          return new NameIndex<>(values);
        });
  }

  /** Resolves the type URL of an {@code Any}; returns null if it is malformed or unknown. */
  @Nullable MessageTable find(String typeUrl) {
    Map<String, Descriptor> known = byName;
    if (known == null) {
      known = collect();
      byName = known;
    }
    int slash = typeUrl.lastIndexOf('/');
    Descriptor message = slash < 0 ? null : known.get(typeUrl.substring(slash + 1));
    return message == null ? null : table(message);
  }

  /** Of two types with the same name, the one from the earlier file is used. */
  private Map<String, Descriptor> collect() {
    Queue<FileDescriptor> pending = new ArrayDeque<>(files);
    // These import the remaining well-known types: Any, Duration, Type and SourceContext.
    pending.addAll(
        List.of(
            ErrorDetailsProto.getDescriptor(),
            StatusProto.getDescriptor(),
            ApiProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor()));
    Map<String, Descriptor> known = new HashMap<>();
    Set<FileDescriptor> visited = new HashSet<>();
    for (FileDescriptor file = pending.poll(); file != null; file = pending.poll()) {
      if (visited.add(file)) {
        add(file.getMessageTypes(), known);
        pending.addAll(file.getDependencies());
      }
    }
    return known;
  }

  private static void add(List<Descriptor> messages, Map<String, Descriptor> known) {
    for (Descriptor message : messages) {
      known.putIfAbsent(message.getFullName(), message);
      add(message.getNestedTypes(), known);
    }
  }
}
