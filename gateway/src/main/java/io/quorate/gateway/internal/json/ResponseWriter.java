package io.quorate.gateway.internal.json;

import com.google.api.HttpBody;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Converts the response messages of one {@code google.api.http} rule to HTTP bodies. Thread-safe.
 */
public final class ResponseWriter {
  private static final String JSON = "application/json";

  /** A response body and its media type. */
  public record Content(String type, ByteString data) {}

  private final JsonSettings settings;
  private final MessageTable type;
  private final @Nullable Field field;
  private final boolean isRaw;

  /**
   * Creates the writer for a rule.
   *
   * @param responseBody the field that is the body; empty for the whole message
   * @throws IllegalArgumentException if the message has no such field
   */
  public ResponseWriter(Descriptor response, String responseBody, JsonSettings settings) {
    FieldDescriptor body = responseBody.isEmpty() ? null : response.findFieldByName(responseBody);
    if (body == null && !responseBody.isEmpty()) {
      throw new IllegalArgumentException(
          "response_body: \"%s\" (expected: a field of %s)"
              .formatted(responseBody, response.getFullName()));
    }
    this.settings = settings;
    type = settings.types().table(response);
    field = body == null ? null : type.numbered(body.getNumber());
    isRaw = RequestReader.isHttpBody(type, field);
  }

  /**
   * Converts a message in the wire format.
   *
   * @throws InvalidProtocolBufferException if it is malformed, or has a value without a JSON form,
   *     such as an {@code Any} of an unknown type; the message names the field
   */
  public Content write(byte[] response) throws InvalidProtocolBufferException {
    try {
      return isRaw
          ? httpBody(response)
          : new Content(JSON, new WireToJson(settings, response, false).convert(type, field));
    } catch (InvalidResponseException e) {
      throw new InvalidProtocolBufferException(e.describe());
    }
  }

  private Content httpBody(byte[] response) throws InvalidProtocolBufferException {
    HttpBody.Builder body = HttpBody.newBuilder();
    if (field == null) {
      body.mergeFrom(response);
    } else {
      WireInput in = new WireInput(response);
      int from = in.find(field.index, in.index(type, null, 0, 0));
      for (int record = from; record < in.top && in.field(record) == field.index; record++) {
        in.seek(field, record);
        body.mergeFrom(response, in.at, in.end - in.at);
      }
    }
    return new Content(body.getContentType(), body.getData());
  }

  /** Whether the body is a {@code google.api.HttpBody} rather than JSON. */
  public boolean isRaw() {
    return isRaw;
  }

  /**
   * Converts an error to JSON. A detail that is malformed or of an unknown type keeps its {@code
   * "@type"}, and has its serialized value in {@code "@bytes"}, in base64.
   */
  public static ByteString error(Status status, JsonSettings settings) {
    return new WireToJson(settings, status.toByteArray(), true)
        .convert(settings.types().table(Status.getDescriptor()), null);
  }
}
