package com.example.kv;

import com.google.protobuf.ByteString;
import java.util.Map;

/** Uses the store while first its leader and then all nodes are killed. */
public final class ShortRun {
  private ShortRun() {}

  public static void main(String[] args) throws Exception {
    try (var cluster = new Cluster(Map.of());
        KvClient client = cluster.client()) {
      client.put("colour", ByteString.copyFromUtf8("blue"));
      System.out.println("visits = " + client.increment("visits", 1));
      try {
        client.increment("colour", 1);
      } catch (IllegalArgumentException e) {
        System.out.println("rejected " + e.getMessage());
      }

      cluster.operator().transfer(1);
      cluster.kill(0);
      System.out.println("killed the leader");
      System.out.println("visits = " + client.increment("visits", 1));
      var runs = client.get(LeaderJob.KEY);
      Processes.await("the job", () -> !client.get(LeaderJob.KEY).equals(runs));
      System.out.println("the job runs on the new leader");

      cluster.kill(1);
      cluster.kill(2);
      for (int node = 0; node < Cluster.SIZE; node++) {
        cluster.start(node);
      }
      System.out.println("killed and restarted all nodes");
      System.out.println("visits = " + client.increment("visits", 1));
      System.out.println("colour = " + client.get("colour").orElseThrow().toStringUtf8());
    }
  }
}
