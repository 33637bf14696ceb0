package io.quorate.raft.operator;

import io.quorate.raft.RaftNode;
import io.quorate.raft.core.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Sends the address book to the members that may lack it. */
final class AddressGossip implements Runnable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The number of rounds after which the addresses are resent to all members, in case one has lost
   * its directory.
   */
  private static final int RESEND_ROUNDS = 10;

  private final Nodes nodes;
  private volatile boolean stopped;

  AddressGossip(Nodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public void run() {
    Map<String, List<AddressBook.Entry>> delivered = new HashMap<>();
    for (long round = 0; !stopped && !nodes.server().isClosed(); round++) {
      if (round % RESEND_ROUNDS == 0) {
        delivered.clear();
      }
      List<AddressBook.Entry> entries = nodes.addresses().entries();
      List<String> due =
          members().stream().filter(id -> !entries.equals(delivered.get(id))).toList();
      Set<String> failed = nodes.sendAddresses(due);
      due.stream().filter(id -> !failed.contains(id)).forEach(id -> delivered.put(id, entries));
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private List<String> members() {
    List<CompletableFuture<Status>> all = nodes.joined().stream().map(RaftNode::status).toList();
    return all.stream()
        .flatMapToLong(status -> Arrays.stream(status.join().membership().members().toArray()))
        .distinct()
        .mapToObj(NodeReport::text)
        .toList();
  }

  void stop() {
    stopped = true;
  }
}
