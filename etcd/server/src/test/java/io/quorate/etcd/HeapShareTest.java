package io.quorate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.harness.Command;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Timeout(600)
class HeapShareTest {
  private static final int HEAP_MIB = 256;
  private static final int VALUE_BYTES = 100_000;

  @Test
  void embedded_nodes_raise_the_alarm_before_they_fill_the_heap_together() throws IOException {
    String output =
        Command.java(HeapShareTest.class, "-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError")
            .runSuccessfully();
    assertThat(output).contains("cluster: full", "node: full", "node after the cluster: writes");
  }

  /** Fills a cluster of which one node is down, beside a single node. */
  public static void main(String[] arguments) throws IOException {
    try (EtcdNode node = EtcdNode.temporary();
        Client single = new Client(node.port())) {
      try (EtcdCluster cluster = EtcdCluster.start(5);
          Client client = new Client(cluster.port(1))) {
        cluster.kill(5);
        System.out.println("cluster: " + fill(client, HEAP_MIB / 2 / 5 + 1));
        cluster.restart(5);
        System.out.println("node: " + fill(single, 2));
      }
      var disarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE);
      single.maintenance().alarm(disarm.setMemberID(1).setAlarm(AlarmType.NOSPACE).build());
      System.out.println("node after the cluster: " + fill(single, HEAP_MIB / 4));
    }
  }

  private static String fill(Client client, int mebibytes) {
    for (long left = (long) mebibytes << 20; left > 0; ) {
      try {
        client.put("key", "x".repeat(VALUE_BYTES));
        left -= VALUE_BYTES;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          return e.toString().endsWith("space exceeded") ? "full" : e.toString();
        }
      }
    }
    return "writes";
  }
}
