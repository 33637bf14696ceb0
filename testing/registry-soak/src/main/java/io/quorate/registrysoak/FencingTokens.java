package io.quorate.registrysoak;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.BlockingClientCall;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** Reads the fencing tokens that were written to a key, in revision order. */
final class FencingTokens {
  private FencingTokens() {}

  static List<Long> read(Channel etcd, String key) throws Exception {
    ByteString name = ByteString.copyFromUtf8(key);
    long last =
        KVGrpc.newBlockingStub(etcd)
            .range(RangeRequest.newBuilder().setKey(name).build())
            .getKvsList()
            .stream()
            .mapToLong(found -> found.getModRevision())
            .findFirst()
            .orElse(0);
    List<Long> tokens = new ArrayList<>();
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(etcd).watch();
    stream.write(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(name).setStartRevision(1))
            .build());
    long seen = 0;
    while (seen < last) {
      for (Event each : stream.read().getEventsList()) {
        seen = each.getKv().getModRevision();
        tokens.add(Long.parseLong(each.getKv().getValue().toStringUtf8()));
      }
    }
    stream.cancel("read", null);
    return tokens;
  }
}
