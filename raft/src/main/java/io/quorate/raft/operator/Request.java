package io.quorate.raft.operator;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.codec.Codec;
import io.quorate.raft.replica.ReplicaConfig;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to an operator service, encoded as JSON.
 *
 * @param node the node to which the command applies; 0 for none
 * @param acceptsRisk whether to execute the command even if it is unsafe
 * @param recipient the intended receiver as {@code CLUSTER/ID}, set only on requests between nodes.
 *     Such a request is never forwarded
 * @param addresses the payload of {@link Command#ADDRESSES}
 */
record Request(
    Command command,
    int group,
    long node,
    @Nullable String address,
    boolean acceptsRisk,
    long timeoutMillis,
    @Nullable String recipient,
    List<AddressBook.Entry> addresses) {
  static final Codec<Request> JSON = Codec.json(Request.class);
  static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  /** The kind of request. {@code REPORT} and {@code ADDRESSES} are used only between nodes. */
  enum Command {
    STATUS,
    ADD,
    ADD_LEARNER,
    REMOVE,
    PROMOTE,
    TRANSFER,
    SNAPSHOT,
    DROP,
    REPORT,
    ADDRESSES
  }

  Request {
    Require.within("group", group, 0, ReplicaConfig.GROUP_MAX);
    if (timeoutMillis < 1 || timeoutMillis > TIMEOUT_MAX.toMillis()) {
      throw new IllegalArgumentException(
          "timeout: " + timeoutMillis + " ms (expected: 1 ms to 1 day)");
    }
  }

  Request to(String newRecipient, Duration left) {
    return new Request(
        command, group, node, address, acceptsRisk, left.toMillis(), newRecipient, addresses);
  }
}
