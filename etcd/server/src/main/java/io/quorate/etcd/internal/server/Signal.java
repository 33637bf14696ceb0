package io.quorate.etcd.internal.server;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.machine.WatchStream;
import io.quorate.etcd.internal.machine.Watches;

/** An internal watch for locks and elections, which runs a callback when a watched key changes. */
final class Signal implements WatchStream.Outlet {
  private final Runnable changed;

  private Signal(Runnable changed) {
    this.changed = changed;
  }

  /**
   * Starts watching until the returned stream is closed. Call on the state machine's thread.
   *
   * @param changed the callback, which runs on that thread
   */
  static WatchStream on(Watches watches, Runnable changed, WatchCreateRequest... requests) {
    WatchStream stream = watches.open(new Signal(changed));
    for (WatchCreateRequest each : requests) {
      stream.request(WatchRequest.newBuilder().setCreateRequest(each).build());
    }
    return stream;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    if (!response.getCreated()) {
      changed.run();
    }
  }
}
