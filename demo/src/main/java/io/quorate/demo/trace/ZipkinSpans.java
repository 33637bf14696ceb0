package io.quorate.demo.trace;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.ScopeSpans;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import io.opentelemetry.proto.trace.v1.TracesData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Translates OTLP spans into the JSON of Zipkin's API, version 2. */
final class ZipkinSpans {
  private ZipkinSpans() {}

  static String json(TracesData data) {
    List<Map<String, Object>> spans = new ArrayList<>();
    for (ResourceSpans process : data.getResourceSpansList()) {
      Map<String, String> resource = tags(process.getResource().getAttributesList());
      for (ScopeSpans scope : process.getScopeSpansList()) {
        scope.getSpansList().forEach(span -> spans.add(span(span, resource)));
      }
    }
    return new Gson().toJson(spans);
  }

  private static Map<String, Object> span(Span span, Map<String, String> resource) {
    Map<String, Object> json = new HashMap<>();
    json.put("traceId", hex(span.getTraceId()));
    json.put("id", hex(span.getSpanId()));
    if (!span.getParentSpanId().isEmpty()) {
      json.put("parentId", hex(span.getParentSpanId()));
    }
    json.put("name", span.getName());
    if (span.getKind() == Span.SpanKind.SPAN_KIND_CLIENT
        || span.getKind() == Span.SpanKind.SPAN_KIND_SERVER) {
      json.put("kind", span.getKind().name().substring("SPAN_KIND_".length()));
    }
    json.put("timestamp", span.getStartTimeUnixNano() / 1_000);
    json.put(
        "duration", Math.max(1, (span.getEndTimeUnixNano() - span.getStartTimeUnixNano()) / 1_000));
    json.put("localEndpoint", Map.of("serviceName", resource.getOrDefault("service.name", "")));
    Map<String, String> tags = tags(span.getAttributesList());
    if (tags.containsKey("db.namespace")) {
      json.put("remoteEndpoint", Map.of("serviceName", tags.get("db.namespace") + "-database"));
    }
    if (resource.containsKey("service.instance.id")) {
      tags.put("service.instance.id", resource.get("service.instance.id"));
    }
    if (span.getStatus().getCode() == Status.StatusCode.STATUS_CODE_ERROR) {
      tags.put("error", span.getStatus().getMessage());
    }
    json.put("tags", tags);
    json.put(
        "annotations",
        span.getEventsList().stream()
            .map(event ->
                Map.of(
                    "timestamp",
                    event.getTimeUnixNano() / 1_000,
                    "value",
                    event.getName() + " " + tags(event.getAttributesList())))
            .toList());
    return json;
  }

  private static Map<String, String> tags(List<KeyValue> attributes) {
    Map<String, String> tags = new TreeMap<>();
    for (KeyValue attribute : attributes) {
      AnyValue value = attribute.getValue();
      // AnyValue is a protobuf oneof, so at most one field is set.
      value.getAllFields().values().forEach(set -> tags.put(attribute.getKey(), set.toString()));
    }
    return tags;
  }

  private static String hex(ByteString id) {
    return HexFormat.of().formatHex(id.toByteArray());
  }
}
