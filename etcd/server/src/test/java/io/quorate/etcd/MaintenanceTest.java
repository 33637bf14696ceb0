package io.quorate.etcd;

import static io.quorate.etcd.Client.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmRequest.AlarmAction;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateRequest;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.SnapshotRequest;
import io.quorate.etcd.api.SnapshotResponse;
import io.quorate.etcd.api.StatusRequest;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Iterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class MaintenanceTest {
  @Test
  void the_nospace_alarm_rejects_puts_and_grants_until_it_is_disarmed() throws Exception {
    try (EtcdNode node = EtcdNode.temporary();
        Client client = new Client(node.port())) {
      client.put("key", "value");
      AlarmRequest.Builder alarm =
          AlarmRequest.newBuilder().setMemberID(7).setAlarm(AlarmType.NOSPACE);
      client.maintenance().alarm(alarm.setAction(AlarmAction.ACTIVATE).build());
      assertThatThrownBy(() -> client.put("key", "other"))
          .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
      assertThatThrownBy(() -> client.lease(10)).hasMessageContaining("space exceeded");
      client.keys().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("key")).build());
      assertThat(client.get("key")).isNull();

      assertThat(client.maintenance().status(StatusRequest.getDefaultInstance()).getErrorsList())
          .containsExactly("memberID:7 alarm:NOSPACE ");

      alarm.setAction(AlarmAction.GET).setAlarm(AlarmType.NONE);
      var raised = client.maintenance().alarm(alarm.build()).getAlarmsList();
      assertThat(raised).hasSize(1);
      assertThat(raised.getFirst().getAlarm()).isEqualTo(AlarmType.NOSPACE);
      alarm.setAction(AlarmAction.DEACTIVATE).setAlarm(AlarmType.NOSPACE);
      client.maintenance().alarm(alarm.build());
      client.put("key", "other");
    }
  }

  @Test
  void an_empty_store_has_a_size_and_can_be_compacted_to_revision_zero() {
    try (EtcdFake fake = EtcdFake.start();
        Client client = new Client(fake.channel())) {
      assertThat(client.maintenance().status(StatusRequest.getDefaultInstance()).getDbSize())
          .isPositive();
      CompactionRequest zero = CompactionRequest.getDefaultInstance();
      assertThat(client.keys().compact(zero).getHeader().getRevision()).isOne();
      assertThatThrownBy(() -> client.keys().compact(zero)).hasMessageContaining("compacted");
    }
  }

  @Test
  void a_client_with_a_password_learns_that_authentication_is_off() {
    try (EtcdFake fake = EtcdFake.start()) {
      var login = AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
      assertThatThrownBy(() -> AuthGrpc.newBlockingStub(fake.channel()).authenticate(login))
          .hasMessage("FAILED_PRECONDITION: etcdserver: authentication is not enabled");
    }
  }

  @Test
  void a_snapshot_has_the_length_and_the_hash_that_etcdctl_expects() throws Exception {
    try (EtcdNode node = EtcdNode.temporary();
        Client client = new Client(node.port())) {
      for (int i = 0; i < 200; i++) {
        client.put("key" + i, "x".repeat(1_000));
      }
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      Iterator<SnapshotResponse> parts =
          client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
      long remaining = -1;
      while (parts.hasNext()) {
        SnapshotResponse next = parts.next();
        next.getBlob().writeTo(all);
        assertThat(remaining == -1 || remaining - next.getBlob().size() == next.getRemainingBytes())
            .isTrue();
        remaining = next.getRemainingBytes();
      }
      assertThat(remaining).isZero();
      byte[] file = all.toByteArray();
      assertThat(file.length % 512).isEqualTo(32);
      int end = file.length - 32;
      assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, end)))
          .isEqualTo(Arrays.copyOfRange(file, end, file.length));
    }
  }
}
