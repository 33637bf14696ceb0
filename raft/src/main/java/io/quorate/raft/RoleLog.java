package io.quorate.raft;

import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the role changes of one replica: at INFO if its leader changes. Confined to the event loop.
 */
final class RoleLog implements Consumer<RoleChange> {
  private static final Logger LOG = LoggerFactory.getLogger(RaftServer.class);

  private final String node;
  private final int group;
  private RoleChange previous = new RoleChange(Role.FOLLOWER, 0, 0);

  RoleLog(long node, int group) {
    this.node = Long.toUnsignedString(node);
    this.group = group;
  }

  @Override
  public void accept(RoleChange now) {
    if (now.leader() != 0 && (now.leader() != previous.leader() || now.term() != previous.term())) {
      LOG.info(
          "raft.leader.changed node={} group={} term={} leader={}",
          node,
          group,
          now.term(),
          Long.toUnsignedString(now.leader()));
    } else if (now.leader() == 0 && previous.leader() != 0) {
      LOG.info(
          "raft.leader.lost node={} group={} term={} previous={}",
          node,
          group,
          now.term(),
          Long.toUnsignedString(previous.leader()));
    } else {
      LOG.debug(
          "raft.role.changed node={} group={} term={} role={}",
          node,
          group,
          now.term(),
          now.role());
    }
    previous = now;
  }
}
