package io.quorate.gateway.internal.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Code;
import io.quorate.gateway.internal.vectors.Vectors;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks timeout parsing and status mapping against the test vectors of other transcoders. */
@Tag("integration")
class StatusVectorsTest {

  @Test
  void status_codes_are_those_of_google_rpc() throws IOException {
    for (JsonNode each : Vectors.read("status.jsonl")) {
      Code code = Code.forNumber(each.get("code").asInt());
      assertThat(HttpStatusCode.of(code)).as("%s", each).isEqualTo(each.get("http").asInt());
      assertThat(code).hasToString(each.get("name").asString());
    }
  }

  @Test
  void timeouts_parse_as_in_the_test_vectors() throws IOException {
    for (JsonNode each : Vectors.read("timeouts.jsonl")) {
      if (each.path("write").asBoolean(false)) {
        continue; // The gateway only parses the header; grpc-java formats it.
      }
      String header = each.get("header").asString("");
      if (each.get("error").asBoolean()) {
        assertThatThrownBy(() -> GrpcTimeout.parse(header))
            .as("%s", each)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageStartingWith("grpc-timeout: \"" + header);
      } else {
        JsonNode nanos = each.get("nanos");
        assertThat(GrpcTimeout.parse(header))
            .as("%s", each)
            .isEqualTo(
                nanos.isNull() ? Optional.empty() : Optional.of(Duration.ofNanos(nanos.asLong())));
      }
    }
  }
}
