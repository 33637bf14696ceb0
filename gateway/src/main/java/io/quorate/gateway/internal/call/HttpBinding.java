package io.quorate.gateway.internal.call;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.path.PathTemplate;

/**
 * A path that a method has.
 *
 * @param verb of HTTP, such as {@code GET}
 * @param body the field that the body is, {@code *} for the message, or empty
 * @param responseBody the field that the response is, or empty for the message
 */
public record HttpBinding(
    String verb,
    PathTemplate path,
    String body,
    String responseBody,
    MethodDescriptor method,
    AccessControl guard,
    JsonSettings json) {}
