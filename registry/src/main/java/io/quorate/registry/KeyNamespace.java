package io.quorate.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Confines a channel to the keys under a prefix, as the namespaces of etcd's clients do: it adds
 * the prefix to the keys of requests and removes it from the keys of responses.
 *
 * <p>etcd's messages name every such field {@code key}, {@code keys} or {@code range_end}, so one
 * traversal covers ranges, watches and nested transactions.
 */
final class KeyNamespace implements ClientInterceptor {
  /** As the end of a range, this stands for the end of the key space. */
  private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);

  private final ByteString prefix;

  KeyNamespace(ByteString prefix) {
    this.prefix = prefix;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(R response) {
                super.onMessage(rewrite(response, KeyNamespace.this::removePrefix));
              }
            },
            headers);
      }

      @Override
      public void sendMessage(Q request) {
        super.sendMessage(rewrite(request, KeyNamespace.this::addPrefix));
      }
    };
  }

  private ByteString addPrefix(String field, ByteString value) {
    return switch (field) {
      case "key" -> prefix.concat(value);
      case "range_end" -> value.equals(UNBOUNDED) ? end() : prefix.concat(value);
      default -> value;
    };
  }

  /** Returns the first key after all that have the prefix, which may end in any byte. */
  private ByteString end() {
    for (int last = prefix.size() - 1; last >= 0; last--) {
      if (prefix.byteAt(last) != (byte) 0xff) {
        byte[] end = prefix.substring(0, last + 1).toByteArray();
        end[last]++;
        return ByteString.copyFrom(end);
      }
    }
    return UNBOUNDED;
  }

  private ByteString removePrefix(String field, ByteString value) {
    boolean isKey = field.equals("key") || field.equals("keys");
    return isKey && value.startsWith(prefix) ? value.substring(prefix.size()) : value;
  }

  /** Returns a copy of a message in which every bytes field that is set has been mapped. */
  @SuppressWarnings("unchecked") // A message's builder builds the same type.
  private static <T> T rewrite(T message, BiFunction<String, ByteString, ByteString> mapping) {
    Message.Builder copy = ((Message) message).toBuilder();
    ((Message) message)
        .getAllFields()
        .forEach((field, value) -> copy.setField(field, rewrite(field, value, mapping)));
    return (T) copy.build();
  }

  private static Object rewrite(
      FieldDescriptor field, Object value, BiFunction<String, ByteString, ByteString> mapping) {
    return switch (value) {
      case List<?> values -> values.stream().map(each -> rewrite(field, each, mapping)).toList();
      case Message nested -> rewrite(nested, mapping);
      case ByteString bytes -> mapping.apply(field.getName(), bytes);
      default -> value;
    };
  }
}
