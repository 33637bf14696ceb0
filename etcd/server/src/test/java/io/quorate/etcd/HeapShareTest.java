package io.quorate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.harness.Command;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Timeout(600)
class HeapShareTest {
  private static final int HEAP_MIB = 256;

  @ParameterizedTest
  @CsvSource({"-XX:+UseSerialGC, 100000", "-XX:+UseG1GC, 530000"})
  void embedded_nodes_raise_the_alarm_before_they_fill_the_heap_together(
      String collector, int valueBytes) throws IOException {
    String output =
        Command.of(
                Command.javaProgram(),
                collector,
                "-Xmx" + HEAP_MIB + "m",
                "-XX:+ExitOnOutOfMemoryError")
            .with(
                "-cp",
                System.getProperty("java.class.path"),
                HeapShareTest.class.getName(),
                valueBytes)
            .runSuccessfully();
    assertThat(output).contains("cluster: full", "node: full", "node after the cluster: writes");
  }

  /** Runs in a child JVM: fills a cluster that has one node down, then a node on the same heap. */
  public static void main(String[] arguments) throws IOException {
    String value = "x".repeat(Integer.parseInt(arguments[0]));
    try (EtcdNode node = EtcdNode.temporary();
        Client single = new Client(node.port())) {
      try (EtcdCluster cluster = EtcdCluster.start(5);
          Client client = new Client(cluster.port(1))) {
        cluster.kill(5);
        System.out.println("cluster: " + fill(client, value, HEAP_MIB / 2 / 5 + 1));
        cluster.restart(5);
        System.out.println("node: " + fill(single, value, 10));
      }
      var disarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE);
      single.maintenance().alarm(disarm.setMemberID(1).setAlarm(AlarmType.NOSPACE).build());
      System.out.println("node after the cluster: " + fill(single, value, HEAP_MIB / 5));
    }
  }

  private static String fill(Client client, String value, int mebibytes) {
    for (long left = (long) mebibytes << 20; left > 0; ) {
      try {
        client.put("key", value);
        left -= value.length();
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          return e.toString().endsWith("space exceeded") ? "full" : e.toString();
        }
      }
    }
    return "writes";
  }
}
