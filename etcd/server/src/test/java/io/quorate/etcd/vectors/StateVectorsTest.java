package io.quorate.etcd.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.CompactionResponse;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.DeleteRangeResponse;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrantResponse;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseRevokeResponse;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.EtcdState;
import io.quorate.etcd.internal.machine.LeaseTable;
import io.quorate.etcd.internal.machine.Ranges;
import io.quorate.etcd.internal.machine.RequestChecks;
import io.quorate.etcd.internal.machine.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Replays test vectors derived from etcd's own tests directly against the replicated state. */
@Tag("integration")
class StateVectorsTest {
  private static final LeaseTable.Timer NO_TIMER =
      new LeaseTable.Timer() {
        @Override
        public void begins(LeaseTable.Lease lease) {}

        @Override
        public void ends(LeaseTable.Lease lease) {}
      };

  private final List<String> mismatches = new ArrayList<>();

  @Test
  void the_state_returns_the_same_responses_as_etcd() throws Exception {
    for (JsonNode sequence : Sequences.read()) {
      if (Sequences.needsOnlyState(sequence)) {
        sequence(sequence);
      }
    }
    assertThat(mismatches).isEmpty();
  }

  private void sequence(JsonNode sequence) {
    EtcdState state = new EtcdState(NO_TIMER);
    for (JsonNode step : sequence.get("steps")) {
      if (step.path("fate").asString("").equals("lost")) {
        continue;
      }
      String name = step.get("request").propertyNames().iterator().next();
      Object result = result(state, name, step.get("request").get(name));
      Object expected = expected(step, result);
      if (!result.equals(expected)) {
        mismatches.add(
            "%s: %s\n  %s\n  got      %s\n  expected %s"
                .formatted(
                    sequence.get("source"),
                    sequence.get("name"),
                    step.get("request"),
                    result,
                    expected));
        return;
      }
    }
  }

  private static Object expected(JsonNode step, Object result) {
    if (step.has("fate")) {
      return result;
    }
    JsonNode error = step.get("error");
    if (error != null) {
      return error.get("code").asInt() + " " + error.get("message").asString();
    }
    JsonNode response = step.get("response");
    return result instanceof Message kind ? WireJson.read(response, kind) : response;
  }

  private static Object result(EtcdState state, String name, JsonNode json) {
    try {
      switch (name) {
        case "range" -> {
          RangeRequest request = WireJson.read(json, RangeRequest.getDefaultInstance());
          RequestChecks.check(request);
          return Ranges.range(state.keys().latest(), request);
        }
        case "put" -> {
          PutRequest request = WireJson.read(json, PutRequest.getDefaultInstance());
          RequestChecks.check(request);
          return apply(state, Command.of(request), PutResponse.parser());
        }
        case "delete_range" -> {
          DeleteRangeRequest request = WireJson.read(json, DeleteRangeRequest.getDefaultInstance());
          RequestChecks.check(request);
          return apply(state, Command.of(request), DeleteRangeResponse.parser());
        }
        case "txn" -> {
          TxnRequest request = WireJson.read(json, TxnRequest.getDefaultInstance());
          RequestChecks.check(request);
          return apply(state, Command.of(request), TxnResponse.parser());
        }
        case "compaction" -> {
          CompactionRequest request = WireJson.read(json, CompactionRequest.getDefaultInstance());
          Object result = apply(state, Command.of(request), CompactionResponse.parser());
          while (state.keys().reclaim(2)) {}
          return result;
        }
        case "lease_grant" -> {
          LeaseGrantRequest request = WireJson.read(json, LeaseGrantRequest.getDefaultInstance());
          return apply(state, Command.of(request), LeaseGrantResponse.parser());
        }
        default -> {
          LeaseRevokeRequest request = WireJson.read(json, LeaseRevokeRequest.getDefaultInstance());
          return apply(state, Command.of(request), LeaseRevokeResponse.parser());
        }
      }
    } catch (EtcdError.Refused refused) {
      Status status = refused.why().exception().getStatus();
      return status.getCode().value() + " " + status.getDescription();
    }
  }

  private static <T> T apply(EtcdState state, byte[] command, Parser<T> parser) {
    return Result.read(state.apply(1, ByteBuffer.wrap(RequestChecks.requireSize(command))), parser);
  }
}
