package io.quorate.etcdsim;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchProgressRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.machine.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One watcher at one node. Its client sometimes reads slowly. */
final class WatchSession implements WatchStream.Outlet {
  private final SplittableRandom random;
  private final WatchCreateRequest request;
  private final List<WatchResponse> responses = new ArrayList<>();
  private final WatchStream stream;
  private long resumeRevision;
  private boolean isReady = true;

  /** Whether it was cancelled, or its node has crashed. */
  private boolean isClosed;

  WatchSession(SimulatedEtcd node, WatchCreateRequest request, SplittableRandom random) {
    this.request = request;
    this.random = random;
    resumeRevision = request.getStartRevision();
    stream = node.machine().watches().open(this);
    stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Randomly stops reading, resumes reading, or requests a progress notification. */
  void step() {
    if (isClosed) {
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

  /** Closes the watch, and returns the revision from which a new one resumes. */
  long end() {
    if (!isClosed) {
      isClosed = true;
      stream.close();
    }
    return resumeRevision;
  }

  /** Reads the remaining events at the end of a run. */
  void finish() {
    if (!isClosed) {
      isReady = true;
      stream.send();
      stream.request(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  WatchTranscript transcript() {
    return new WatchTranscript(request, responses);
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public void send(WatchResponse response) {
    if (isClosed) {
      return; // Ignore progress notifications that arrive after the watch has closed.
    }
    if (response.getCanceled()) {
      resumeRevision = Math.max(resumeRevision, response.getCompactRevision());
      isClosed = true;
      return;
    }
    responses.add(response);
    if (response.getEventsCount() > 0) {
      resumeRevision =
          response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
    } else if (!response.getCreated() || resumeRevision == 0) {
      resumeRevision = Math.max(resumeRevision, response.getHeader().getRevision() + 1);
    }
  }
}
