package io.quorate.etcdsim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that our watch checker agrees with etcd's on the histories from etcd's own tests. */
@Tag("integration")
class WatchVectorsTest {
  private static final Map<String, Guarantee> VERDICTS =
      Map.of(
          "errBrokeFilter", Guarantee.FILTER,
          "errBrokeOrdered", Guarantee.ORDERED,
          "errBrokeUnique", Guarantee.UNIQUE,
          "errBrokeAtomic", Guarantee.ATOMIC,
          "errBrokeBookmarkable", Guarantee.BOOKMARKABLE,
          "errBrokeResumable", Guarantee.RESUMABLE,
          "errBrokeIsCreate", Guarantee.IS_CREATE,
          "errBrokeReliable", Guarantee.RELIABLE,
          "errBrokePrevKV", Guarantee.PREVIOUS);

  /** etcd's verdict for a history with a non-empty initial state, which ours never have. */
  private static final String NOT_ABOUT_WATCHERS = "ErrNotEmptyDatabase";

  private static final int HISTORIES = 52;

  @Test
  void each_history_has_the_verdict_of_etcd() throws IOException {
    String folder = System.getProperty("quorate.vectors", "");
    Path file = Path.of(folder, "etcd", "watch-histories.jsonl");
    assumeTrue(!folder.isEmpty() && Files.exists(file), "no vectors: set -Dquorate.vectors");
    JsonMapper json = new JsonMapper();
    List<String> mismatches = new ArrayList<>();
    List<String> lines = Files.readAllLines(file);
    for (String line : lines) {
      JsonNode history = json.readTree(line);
      String verdict = history.get("verdict").asString();
      Optional<Guarantee> expected = Optional.ofNullable(VERDICTS.get(verdict));
      Optional<Guarantee> found = check(history);
      if (!verdict.equals(NOT_ABOUT_WATCHERS) && !found.equals(expected)) {
        mismatches.add("%s: %s".formatted(history.get("name").asString(), found));
      }
    }
    assertThat(mismatches).isEmpty();
    assertThat(lines).hasSizeGreaterThanOrEqualTo(HISTORIES);
  }

  private static Optional<Guarantee> check(JsonNode history) {
    EventHistory eventHistory =
        new EventHistory(violation -> {
          throw new AssertionError(violation);
        });
    EtcdMachine machine = new EtcdMachine(() -> 0, 0);
    long index = 0;
    for (JsonNode each : history.get("persisted")) {
      index++;
      machine.apply(index, 1, ByteBuffer.wrap(command(each)));
      eventHistory.applied(machine, index, 0);
    }
    boolean oneKeyPerRevision = history.get("validator").asString().equals("unique revision");
    WatchChecker checker = new WatchChecker(eventHistory.events(), oneKeyPerRevision);
    for (JsonNode report : history.get("reports")) {
      for (JsonNode watch : report.path("watch")) {
        Optional<Guarantee> violated = checker.check(watched(watch));
        if (violated.isPresent()) {
          return violated;
        }
      }
    }
    return Optional.empty();
  }

  private static byte[] command(JsonNode write) {
    if (write.has("put")) {
      return Command.of(put(write.get("put")));
    }
    if (write.has("delete_range")) {
      return Command.of(
          DeleteRangeRequest.newBuilder().setKey(bytes(write.get("delete_range"), "key")).build());
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (JsonNode each : write.get("txn").get("success")) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(each.get("request_put"))));
    }
    return Command.of(txn.build());
  }

  private static PutRequest put(JsonNode json) {
    return PutRequest.newBuilder()
        .setKey(bytes(json, "key"))
        .setValue(bytes(json, "value"))
        .setLease(json.path("lease").asLong(0))
        .build();
  }

  private static ByteString bytes(JsonNode json, String field) {
    return ByteString.copyFrom(json.path(field).asString(""), ISO_8859_1);
  }

  private static WatchTranscript watched(JsonNode watch) {
    JsonNode request = watch.get("request");
    List<WatchResponse> responses = new ArrayList<>();
    for (JsonNode each : watch.get("responses")) {
      WatchResponse.Builder response =
          WatchResponse.newBuilder().setCanceled(each.path("canceled").asBoolean(false));
      response.getHeaderBuilder().setRevision(each.path("header").path("revision").asLong(0));
      for (JsonNode event : each.path("events")) {
        response.addEvents(event(event));
      }
      responses.add(response.build());
    }
    return new WatchTranscript(
        WatchCreateRequest.newBuilder()
            .setKey(bytes(request, "key"))
            .setRangeEnd(bytes(request, "range_end"))
            .setStartRevision(request.path("start_revision").asLong(0))
            .setPrevKv(request.path("prev_kv").asBoolean(false))
            .build(),
        responses);
  }

  private static Event event(JsonNode json) {
    Event.Builder event = Event.newBuilder();
    if (json.path("type").asString("").equals("DELETE")) {
      event.setType(Event.EventType.DELETE);
    }
    KeyValue.Builder kv = keyValue(json.get("kv"));
    if (json.path("is_create").asBoolean(false)) {
      kv.setCreateRevision(kv.getModRevision());
    }
    event.setKv(kv);
    if (json.has("prev_kv")) {
      event.setPrevKv(keyValue(json.get("prev_kv")));
    }
    return event.build();
  }

  private static KeyValue.Builder keyValue(JsonNode json) {
    return KeyValue.newBuilder()
        .setKey(bytes(json, "key"))
        .setValue(bytes(json, "value"))
        .setModRevision(json.path("mod_revision").asLong(0));
  }
}
