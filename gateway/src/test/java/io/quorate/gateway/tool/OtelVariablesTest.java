package io.quorate.gateway.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtelVariablesTest {
  private static OtelVariables read(String assignments) {
    Map<String, String> variables = new HashMap<>();
    for (String each : assignments.split(" ", -1)) {
      String[] parts = each.split("=", 2);
      variables.put("OTEL_" + parts[0], parts[1]);
    }
    return OtelVariables.read(variables::get);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SERVICE_NAME=edge                                  | false | false
          EXPORTER_OTLP_ENDPOINT=                            | false | false
          EXPORTER_OTLP_PROTOCOL=grpc                        | false | false
          EXPORTER_OTLP_ENDPOINT=u                           | true  | true
          EXPORTER_OTLP_ENDPOINT=u SDK_DISABLED=TRUE         | false | false
          EXPORTER_OTLP_ENDPOINT=u TRACES_EXPORTER=none      | false | true
          EXPORTER_OTLP_TRACES_ENDPOINT=u                    | true  | false
          EXPORTER_OTLP_METRICS_ENDPOINT=u                   | false | true
          METRICS_EXPORTER=console,otlp                      | false | true
          """)
  void signal_is_exported_only_if_a_variable_asks_for_it(
      String variables, boolean traces, boolean metrics) {
    assertThat(read(variables)).isEqualTo(new OtelVariables(traces, metrics));
  }

  @Test
  void unsupported_export_is_named() {
    assertThatThrownBy(() -> read("TRACES_EXPORTER=zipkin"))
        .hasMessage("OTEL_TRACES_EXPORTER: \"zipkin\" (expected: otlp or none)");
    assertThatThrownBy(() -> read("EXPORTER_OTLP_ENDPOINT=u EXPORTER_OTLP_PROTOCOL=grpc"))
        .hasMessage("OTEL_EXPORTER_OTLP_PROTOCOL: \"grpc\" (expected: http/protobuf)");
  }
}
