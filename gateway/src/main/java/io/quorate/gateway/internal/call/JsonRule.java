package io.quorate.gateway.internal.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.json.RequestReader;
import io.quorate.gateway.internal.json.ResponseWriter;
import io.quorate.gateway.internal.path.PathTemplate;

/**
 * The transcoding of one {@code google.api.http} rule.
 *
 * @param hasBody whether the request body is read
 * @param errors the settings for error responses, with the types of their details
 */
record JsonRule(
    Target target,
    MethodDescriptor method,
    RequestReader reader,
    boolean hasBody,
    ResponseWriter writer,
    JsonSettings errors) {

  /**
   * Prepares a rule.
   *
   * @param verb the HTTP method
   * @throws IllegalArgumentException if it names a field that a message does not have
   */
  static JsonRule of(
      Target target,
      MethodDescriptor method,
      String verb,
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
            settings,
            verb.equals("PATCH")),
        !body.isEmpty(),
        new ResponseWriter(method.getOutputType(), responseBody, settings),
        settings);
  }
}
