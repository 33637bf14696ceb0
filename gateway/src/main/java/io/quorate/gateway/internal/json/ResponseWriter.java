package io.quorate.gateway.internal.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes the responses of one rule of {@code google.api.http}: a message, or one field of it. */
public final class ResponseWriter {
  private static final String JSON = "application/json";

  /** What is sent. */
  public record Content(String type, ByteString data) {}

  private final @Nullable FieldDescriptor field;
  private final JsonFormat.Printer printer;
  private final boolean isRaw;
  private final Descriptor type;
  private final @Nullable PlainFields plain;

  /** The length of the text before the value: a brace, the name in quotes and a colon. */
  private final int beforeValue;

  /**
   * A writer for a rule.
   *
   * @param responseBody the field that is written; empty for the message
   * @throws IllegalArgumentException if the message has no such field
   */
  public ResponseWriter(Descriptor response, String responseBody, JsonSettings settings) {
    field = responseBody.isEmpty() ? null : response.findFieldByName(responseBody);
    if (field == null && !responseBody.isEmpty()) {
      throw new IllegalArgumentException(
          "response_body: \"%s\" (expected: a field of %s)"
              .formatted(responseBody, response.getFullName()));
    }
    type = response;
    plain =
        field != null || settings.usesProtoNames() || settings.writesDefaults()
            ? null
            : PlainFields.of(response);
    isRaw =
        field == null
            ? response.getFullName().equals(RequestReader.HTTP_BODY)
            : RequestReader.isHttpBody(field);
    beforeValue =
        field == null
            ? 0
            : (settings.usesProtoNames() ? field.getName() : field.getJsonName()).length() + 4;
    printer =
        field == null || field.hasPresence()
            ? settings.printer()
            : settings.printer().includingDefaultValueFields(Set.of(field));
  }

  /**
   * Writes a message.
   *
   * @throws InvalidProtocolBufferException if an {@code Any} in it has an unknown type
   */
  public Content write(byte[] response) throws InvalidProtocolBufferException {
    String text = plain == null ? null : PlainWriter.write(plain, response);
    return text == null ? write(DynamicMessage.parseFrom(type, response)) : json(text);
  }

  private Content write(Message response) throws InvalidProtocolBufferException {
    if (field == null) {
      return content(response);
    }
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
      return content((Message) response.getField(field));
    }
    DynamicMessage.Builder alone = DynamicMessage.newBuilder(field.getContainingType());
    alone.setField(field, response.getField(field));
    String text = printer.print(alone);
    return json(text.substring(beforeValue, text.length() - 1));
  }

  /** Whether it writes a {@code google.api.HttpBody}, and so no JSON. */
  public boolean isRaw() {
    return isRaw;
  }

  private Content content(Message message) throws InvalidProtocolBufferException {
    Descriptor body = message.getDescriptorForType();
    if (isRaw) {
      return new Content(
          (String) message.getField(body.findFieldByName("content_type")),
          (ByteString) message.getField(body.findFieldByName("data")));
    }
    return json(printer.print(message));
  }

  private static Content json(String text) {
    return new Content(JSON, ByteString.copyFromUtf8(text));
  }
}
