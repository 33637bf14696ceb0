package io.quorate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KVGrpc.KVBlockingStub;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.MemberListRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.etcd.api.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class EtcdNodeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private static ManagedChannel connect(EtcdNode node) {
    return ManagedChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
  }

  @Test
  void acknowledged_writes_survive_a_restart(@TempDir Path directory) throws Exception {
    for (int start = 1; start <= 3; start++) {
      try (EtcdNode node = EtcdNode.start(directory)) {
        ManagedChannel channel = connect(node);
        KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
        keys.put(PutRequest.newBuilder().setKey(KEY).build());
        RangeResponse found = keys.range(RangeRequest.newBuilder().setKey(KEY).build());
        assertThat(found.getKvs(0).getVersion()).isEqualTo(start);
        assertThat(found.getHeader().getRevision()).isEqualTo(start + 1);
        channel.shutdownNow();
      }
    }
  }

  @Test
  void a_member_reports_its_version_id_and_client_url(@TempDir Path directory) throws Exception {
    try (EtcdNode node = EtcdNode.start(directory)) {
      ManagedChannel channel = connect(node);
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
      assertThat(status.getVersion()).isEqualTo("3.4.38");
      var members =
          ClusterGrpc.newBlockingStub(channel)
              .memberList(MemberListRequest.getDefaultInstance())
              .getMembersList();
      assertThat(members).hasSize(1);
      assertThat(members.getFirst().getClientURLs(0)).isEqualTo(node.endpoint());
      assertThat(members.getFirst().getID()).isEqualTo(status.getHeader().getMemberId());
      channel.shutdownNow();
    }
  }

  @Test
  void a_start_on_a_port_in_use_fails_and_releases_the_directory(
      @TempDir Path first, @TempDir Path second) throws Exception {
    try (EtcdNode node = EtcdNode.start(first)) {
      assertThatThrownBy(() -> EtcdNode.start(second, node.port())).isInstanceOf(IOException.class);
    }
    EtcdNode.start(second).close();
  }
}
