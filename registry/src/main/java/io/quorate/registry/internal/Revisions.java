package io.quorate.registry.internal;

import io.quorate.etcd.api.DeleteRangeResponse;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.TxnResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that etcd's revision has decreased, as it does after a restore. Used on the event loop.
 */
final class Revisions {
  private static final Logger log = LoggerFactory.getLogger(EtcdClient.class);

  private long highest;

  long highest() {
    return highest;
  }

  void observe(long revision) {
    highest = Math.max(highest, revision);
  }

  /**
   * Returns whether a response has a lower revision than one seen before its request was sent. Only
   * linearizable responses prove a regression, since others may come from a lagging member.
   *
   * @param before the {@link #highest} revision when the request was sent
   */
  boolean detectRegression(long before, Object response) {
    long revision =
        switch (response) {
          case RangeResponse range -> range.getHeader().getRevision();
          case TxnResponse txn -> txn.getHeader().getRevision();
          case DeleteRangeResponse deleted -> deleted.getHeader().getRevision();
          default -> 0;
        };
    if (revision == 0 || revision >= Math.min(before, highest)) {
      observe(revision);
      return false;
    }
    log.error(
        "registry.etcd.rewound from={} to={}: etcd has lost writes, and fencing tokens may repeat",
        highest,
        revision);
    highest = revision;
    return true;
  }
}
