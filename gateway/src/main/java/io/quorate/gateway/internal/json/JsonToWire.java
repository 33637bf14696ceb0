package io.quorate.gateway.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.gateway.internal.json.JsonInput.Token;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the JSON body and the parameters of one request to the wire format, by the proto3 JSON
 * mapping. Methods that convert a value start with its first token as the current one.
 *
 * <p>It rejects the following invalid input, which protobuf's {@code JsonFormat} accepts:
 *
 * <ul>
 *   <li>Text that is not RFC 8259 JSON in UTF-8, such as comments.
 *   <li>A field or map key that occurs twice, in any spelling.
 *   <li>A value of the wrong JSON type: {@code [5]} for a number, {@code 123} for a string, or
 *       {@code "true"} for a boolean outside map keys, paths and queries.
 *   <li>Numbers in Java's syntax ({@code "1f"}), or that would become infinite.
 *   <li>Timestamps and durations that are malformed, do not exist (including leap seconds), or are
 *       more precise than a nanosecond.
 *   <li>An {@code Any} of a well-known type without {@code value}, or with other members.
 *   <li>An invalid enum value such as {@code 1.5}, even while unknown values are ignored.
 * </ul>
 *
 * <p>For three kinds of valid input it is more exact than {@code JsonFormat}: {@code -0} keeps its
 * sign, a float is rounded once rather than by way of a double, and an exponent may have any length
 * ({@code 0e9999999999}).
 *
 * <p>Like {@code JsonFormat}, it accepts a byte order mark, quoted numbers with a plus sign or
 * leading zeros ({@code "007"}), integers written as {@code 1.5e2}, enum numbers in quotes, both
 * base64 alphabets with or without padding, and {@code FieldMask} paths in snake case.
 *
 * <p>The bytes skipped in search of a type that is not the first member of its {@code Any} are
 * limited to 8 times the body plus 1 MiB in total. Only more than eight nested {@code Any} values
 * can reach that limit.
 */
final class JsonToWire {
  private static final String TYPE = "@type";
  private static final String TWICE = "is given more than once";

  // The state of a message is one byte of these flags per field, followed by one byte per oneof.
  private static final int NAMED = 1;
  private static final int SET = 2;

  private final JsonSettings settings;
  private final IntConsumer memory;
  private final ScalarReader scalars = new ScalarReader();
  private final MapKeys keys;
  private JsonInput in;
  private WireOutput out;

  /** The bytes that may still be skipped in search of an {@code @type} that does not come first. */
  private long lookahead;

  JsonToWire(JsonSettings settings, byte[] body, IntConsumer memory) {
    this.settings = settings;
    this.memory = memory;
    this.keys = new MapKeys(memory);
    this.in = new JsonInput(body, memory);
    this.out = new WireOutput(body.length, memory);
  }

  /**
   * Converts the request.
   *
   * @param body the field that the body sets; null if it is the whole message
   * @param contentType of a body that is a {@code google.api.HttpBody}; null if it is JSON
   */
  byte[] convert(
      MessageTable type, @Nullable Field body, @Nullable String contentType, Parameter parameters) {
    do {
      lookahead = 8L * in.length() + (1 << 20);
      if (in.length() == 0) {
        complete(type, parameters, state(type));
      } else if (contentType != null) {
        httpBody(type, body, contentType, parameters);
      } else if (body == null) {
        document(type, parameters);
      } else {
        bodyField(type, body, parameters);
      }
    } while (out.needsSecondPass());
    return out.toByteArray();
  }

  private void document(MessageTable type, @Nullable Parameter parameters) {
    in.rewind();
    in.next();
    message(type, parameters);
    in.expectEnd();
  }

  private void bodyField(MessageTable type, Field body, Parameter parameters) {
    byte[] state = state(type);
    try {
      in.rewind();
      member(type, body, parameters, state);
      in.expectEnd();
    } catch (InvalidRequestException e) {
      throw e.within(body.descriptor.getJsonName());
    }
    complete(type, parameters, state);
  }

  private void httpBody(
      MessageTable type, @Nullable Field body, String contentType, Parameter parameters) {
    byte[] state = state(type);
    if (body == null) {
      httpBodyFields(contentType);
    } else {
      long mark = open(body);
      httpBodyFields(contentType);
      close(body, mark);
      claimOneof(type, body, state, false);
      state[body.index] = (byte) (parameters.child(body.number) == null ? SET : NAMED);
    }
    complete(type, parameters, state);
  }

  private void httpBodyFields(String contentType) {
    byte[] name = contentType.getBytes(UTF_8);
    out.delimited(1, name.length);
    out.put(name, 0, name.length);
    out.delimited(2, in.length());
    out.put(in.text, 0, in.length());
  }

  private static byte[] state(MessageTable type) {
    return new byte[type.fields.length + type.oneofs];
  }

  private void message(MessageTable type, @Nullable Parameter parameters) {
    switch (type.form) {
      case OBJECT -> members(type, parameters, -1);
      case ANY -> any(type);
      case TIMESTAMP -> TimeText.readTimestamp(in, out);
      case DURATION -> TimeText.readDuration(in, out);
      case FIELD_MASK -> FieldMasks.read(in, out);
      case WRAPPER -> value(type.fields[0], null);
      case STRUCT -> map(type.fields[0]);
      case LIST -> list(type.fields[0]);
      case VALUE -> value(type.fields[kindOfValue()], null);
    }
    if (parameters != null && type.form != JsonForm.OBJECT) {
      complete(type, parameters, state(type));
    }
  }

  /** The index of the field of {@code google.protobuf.Value} that holds the current value. */
  private int kindOfValue() {
    return switch (in.token) {
      case NULL -> 0;
      case NUMBER -> 1;
      case STRING -> 2;
      case TRUE, FALSE -> 3;
      case OBJECT -> 4;
      case ARRAY -> 5;
    };
  }

  /**
   * Converts the members of an object. For a well-known type in an {@code Any}, that is its one
   * member {@code value}.
   *
   * @param typeAt the offset of the name {@code @type} in an {@code Any}; otherwise -1
   */
  private void members(MessageTable type, @Nullable Parameter parameters, int typeAt) {
    if (typeAt < 0 && in.token != Token.OBJECT) {
      throw in.wrong("an object with the fields of " + type.name);
    }
    byte[] state = state(type);
    boolean hasValue = false;
    while (in.nextMember()) {
      int nameAt = in.tokenAt;
      try {
        Field field = type.form == JsonForm.OBJECT ? type.names.find(in) : null;
        if (field != null) {
          member(type, field, parameters, state);
        } else if (type.form == JsonForm.OBJECT || !in.is("value")) {
          skipMember(type, typeAt);
        } else if (hasValue) {
          throw new InvalidRequestException("", TWICE);
        } else {
          hasValue = true;
          in.next();
          message(type, null);
        }
      } catch (InvalidRequestException e) {
        throw e.within(in.recall(nameAt).shortened());
      }
    }
    if (type.form != JsonForm.OBJECT && !hasValue) {
      throw new InvalidRequestException("value", "is missing (expected: a " + type.name + ")");
    }
    complete(type, parameters, state);
  }

  private void skipMember(MessageTable type, int typeAt) {
    if (in.tokenAt != typeAt) {
      if (typeAt >= 0 && in.is(TYPE)) {
        throw new InvalidRequestException("", TWICE);
      }
      if (!settings.ignoresUnknown()) {
        String rule = type.form == JsonForm.OBJECT ? "a field of " + type.name : "@type and value";
        throw new InvalidRequestException("", "is unknown (expected: " + rule + ")");
      }
    }
    in.next();
    in.skip();
  }

  private void member(
      MessageTable type, Field field, @Nullable Parameter parameters, byte[] state) {
    if (state[field.index] != 0) {
      throw new InvalidRequestException("", TWICE);
    }
    state[field.index] = NAMED;
    if ((in.next() == Token.NULL && (field.isRepeated || !field.isNullable))
        || (!field.isRepeated && isIgnored(field))) {
      return;
    }
    claimOneof(type, field, state, false);
    Parameter parameter = parameters == null ? null : parameters.child(field.number);
    if (field.isMap) {
      map(field);
    } else if (field.isRepeated) {
      list(field);
    } else if (parameter == null || parameter.texts().isEmpty()) {
      value(field, parameter);
      state[field.index] = SET;
    } else {
      // A path variable replaces this value.
      WireOutput message = out;
      out = WireOutput.discarding();
      value(field, null);
      out = message;
    }
  }

  private boolean isIgnored(Field field) {
    return settings.ignoresUnknown() && scalars.isUnknownEnum(field, in);
  }

  private static void claimOneof(MessageTable type, Field field, byte[] state, boolean overrides) {
    if (field.oneof >= 0) {
      if (state[type.fields.length + field.oneof] == SET && !overrides) {
        throw new InvalidRequestException(
            "",
            "conflicts with another field of the oneof %s; set only one of them"
                .formatted(requireNonNull(field.descriptor.getContainingOneof()).getName()));
      }
      state[type.fields.length + field.oneof] = SET;
    }
  }

  /**
   * Writes the parameters that were not merged into the body's fields, and checks required fields.
   */
  private void complete(MessageTable type, @Nullable Parameter parameters, byte[] state) {
    for (int i = 0; parameters != null && i < parameters.children().size(); i++) {
      Parameter parameter = parameters.children().get(i);
      Field field = requireNonNull(type.numbered(parameter.number()));
      try {
        if (state[field.index] != SET) {
          claimOneof(type, field, state, parameter.isFromPath());
          parameter(field, parameter);
          state[field.index] = SET;
        }
      } catch (InvalidRequestException e) {
        throw e.within(field.descriptor.getName());
      }
    }
    for (int i = 0; type.hasRequired && i < type.fields.length; i++) {
      if (state[i] != SET && type.fields[i].descriptor.isRequired()) {
        throw new InvalidRequestException(
            type.fields[i].descriptor.getJsonName(), "is missing, but is required");
      }
    }
  }

  private void parameter(Field field, Parameter parameter) {
    JsonInput body = in;
    for (String text : parameter.texts()) {
      if (!field.isMessage) {
        scalars.write(field, JsonInput.ofString(text), true, out);
        continue;
      }
      MessageTable type = field.message();
      long mark = open(field);
      if (type.form.isJson()) {
        in = new JsonInput(text.getBytes(UTF_8), memory);
        document(type, null);
      } else if (type.form == JsonForm.WRAPPER) {
        scalars.write(type.fields[0], JsonInput.ofString(text), true, out);
      } else {
        in = JsonInput.ofString(text);
        message(type, null);
      }
      in = body;
      close(field, mark);
    }
    if (!parameter.children().isEmpty()) {
      long mark = open(field);
      complete(field.message(), parameter, state(field.message()));
      close(field, mark);
    }
  }

  private void value(Field field, @Nullable Parameter parameters) {
    if (field.isMessage) {
      long mark = open(field);
      message(field.message(), parameters);
      close(field, mark);
    } else {
      scalars.write(field, in, false, out);
    }
  }

  private long open(Field field) {
    if (field.type != FieldDescriptor.Type.GROUP) {
      return out.open(field.number);
    }
    out.tag(field.number, WireFormat.WIRETYPE_START_GROUP);
    return 0;
  }

  private void close(Field field, long mark) {
    if (field.type == FieldDescriptor.Type.GROUP) {
      out.tag(field.number, WireFormat.WIRETYPE_END_GROUP);
    } else {
      out.close(mark);
    }
  }

  private void list(Field field) {
    in.expect(Token.ARRAY, "an array");
    long mark = field.isPacked ? out.open(field.number) : 0;
    for (int i = 0; in.hasElement(); i++) {
      try {
        in.next();
        if (isIgnored(field)) {
          continue;
        }
        if (field.isPacked) {
          out.number(field.wireType, scalars.bits(field, in, false));
        } else {
          value(field, null);
        }
      } catch (InvalidRequestException e) {
        throw e.within("[" + i + "]");
      }
    }
    if (field.isPacked) {
      out.close(mark);
    }
  }

  private void map(Field field) {
    in.expect(Token.OBJECT, "an object");
    Field key = field.message().fields[0];
    boolean isString = key.type == FieldDescriptor.Type.STRING;
    int first = keys.open();
    while (in.nextMember()) {
      int keyAt = in.tokenAt;
      try {
        if (isString) {
          keys.add(in.text, in.start, in.end, keyAt);
        } else {
          keys.add(scalars.bits(key, in, true), keyAt);
        }
        entry(field, key, field.message().fields[1]);
      } catch (InvalidRequestException e) {
        throw e.within(in.recall(keyAt).shortened());
      }
    }
    keys.close(
        first,
        at -> isString ? in.recall(at).asString() : scalars.bits(key, in.recall(at), true),
        at -> {
          throw new InvalidRequestException(in.recall(at).shortened(), TWICE);
        });
  }

  private void entry(Field map, Field key, Field value) {
    if (value.type == FieldDescriptor.Type.ENUM && settings.ignoresUnknown()) {
      int keyAt = in.tokenAt;
      long beforeValue = in.mark();
      in.next();
      if (isIgnored(value)) {
        return;
      }
      in.recall(keyAt).reset(beforeValue);
    }
    long mark = out.open(map.number);
    scalars.write(key, in, true, out);
    in.next();
    value(value, null);
    out.close(mark);
  }

  private void any(MessageTable any) {
    in.expect(Token.OBJECT, "an object with " + TYPE);
    long start = in.mark();
    if (!in.nextMember()) {
      return;
    }
    while (!in.is(TYPE)) {
      in.next();
      in.skip();
      if (!in.nextMember()) {
        throw new InvalidRequestException(TYPE, "is missing (expected: a type URL)");
      }
    }
    int typeAt = in.tokenAt;
    lookahead -= Math.max(0, typeAt - (int) start);
    if (lookahead < 0) {
      throw new InvalidRequestException(
          TYPE, "follows large, deeply nested values; make it the first member of its object");
    }
    MessageTable type = in.next() == Token.STRING ? settings.types().find(in.asString()) : null;
    if (type == null) {
      throw in.wrong("the URL of a type in the service's descriptors").within(TYPE);
    }
    value(any.fields[0], null);
    in.reset(start);
    long mark = out.open(any.fields[1].number);
    members(type, null, typeAt);
    out.close(mark);
  }
}
