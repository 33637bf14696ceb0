package io.quorate.saga.scripts;

import java.time.Duration;

/** What happens to one request. */
enum Event {
  WORKS,
  /** The work is declined from now on. A key that is known still gets its stored response. */
  DECLINES,
  /** From now on an API responds 422 before it looks at the key, as for a spent balance. */
  REJECTS,
  /** The same with 402, which only a pivot with a lookup may declare as a refusal. */
  REJECTS_402,
  /** The work is done, and the response never arrives. */
  REPLY_LOST,
  /** The response is a success, but the connection breaks during its body. */
  BODY_LOST,
  /** A proxy responds 504, and delivers the request after the coordinator's last call. */
  DELAYED,
  UNREACHABLE,
  WORK_FAILS,
  /** The response is 429. */
  BUSY,
  /** The work goes on, and the next call is due so soon that the log does not record it. */
  SHORT_POLL,
  LONG_POLL;

  boolean isPoll() {
    return this == SHORT_POLL || this == LONG_POLL;
  }

  Duration pollAfter() {
    return Duration.ofSeconds(this == SHORT_POLL ? 1 : 30);
  }

  /** Returns whether the client cannot tell if the request has applied. */
  boolean leavesDoubt() {
    return this == REPLY_LOST || this == BODY_LOST || this == DELAYED || this == WORK_FAILS;
  }

  /** Returns whether a client's own retry would follow. */
  boolean invitesResend() {
    return leavesDoubt() || this == BUSY || this == UNREACHABLE;
  }
}
