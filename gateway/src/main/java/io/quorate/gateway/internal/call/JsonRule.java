package io.quorate.gateway.internal.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.json.RequestReader;
import io.quorate.gateway.internal.json.ResponseWriter;
import io.quorate.gateway.internal.path.PathTemplate;

/**
 * What a rule of {@code google.api.http} says about the messages of a method.
 *
 * @param hasBody whether the body of the request is read
 * @param errors knows the types that their details may have
 */
record JsonRule(
    Target target,
    MethodDescriptor method,
    RequestReader reader,
    boolean hasBody,
    ResponseWriter writer,
    JsonFormat.Printer errors) {

  /**
   * Reads a rule.
   *
   * @throws IllegalArgumentException if it names a field that a message does not have
   */
  static JsonRule of(
      Target target,
      MethodDescriptor method,
      PathTemplate path,
      String body,
      String responseBody,
      JsonSettings settings) {
    return new JsonRule(
        target,
        method,
        RequestReader.of(
            method.getInputType(),
            body,
            path.variables().stream().map(PathTemplate.Variable::field).toList(),
            settings),
        !body.isEmpty(),
        new ResponseWriter(method.getOutputType(), responseBody, settings),
        settings.printer());
  }
}
