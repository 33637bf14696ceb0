package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.netty.channel.EventLoop;
import io.quorate.gateway.internal.guard.AccessControl;

/**
 * The way to a service.
 *
 * @param guard decides which calls are made
 */
public record Backend(Channel channel, AccessControl guard) {
  /** The thread of the client whose call it is. */
  public static final CallOptions.Key<EventLoop> EVENT_LOOP = CallOptions.Key.create("event-loop");
}
