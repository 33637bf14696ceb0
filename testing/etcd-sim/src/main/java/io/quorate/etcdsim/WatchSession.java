package io.quorate.etcdsim;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchProgressRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.machine.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One watcher at one node. Its client sometimes reads slowly. */
final class WatchSession implements WatchStream.Outlet {
  private final SplittableRandom random;
  private final WatchCreateRequest request;
  private final List<WatchResponse> responses = new ArrayList<>();
  private final WatchStream stream;
  private long next;
  private boolean isReady = true;

  /** Whether it was cancelled, or its node has crashed. */
  private boolean isOver;

  WatchSession(SimulatedEtcd node, WatchCreateRequest request, SplittableRandom random) {
    this.request = request;
    this.random = random;
    next = request.getStartRevision();
    stream = node.machine().watches().open(this);
    stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** The client reads again, or stops reading, or asks for the progress. */
  void go() {
    if (isOver) {
      return;
    }
    switch (random.nextInt(3)) {
      case 0 -> isReady = false;
      case 1 -> {
        isReady = true;
        stream.send();
      }
      default ->
          stream.request(
              WatchRequest.newBuilder()
                  .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                  .build());
    }
  }

  /** Ends it; returns the revision that the next one begins with. */
  long end() {
    if (!isOver) {
      isOver = true;
      stream.close();
    }
    return next;
  }

  /** At the end of a run, when nothing happens any more. */
  void finish() {
    if (!isOver) {
      isReady = true;
      stream.send();
      stream.request(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  Watched told() {
    return new Watched(request, responses);
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public void send(WatchResponse response) {
    if (isOver) {
      return; // Progress of a stream without watchers.
    }
    if (response.getCanceled()) {
      next = Math.max(next, response.getCompactRevision());
      isOver = true;
      return;
    }
    responses.add(response);
    if (response.getEventsCount() > 0) {
      next = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
    } else if (!response.getCreated() || next == 0) {
      next = Math.max(next, response.getHeader().getRevision() + 1);
    }
  }
}
