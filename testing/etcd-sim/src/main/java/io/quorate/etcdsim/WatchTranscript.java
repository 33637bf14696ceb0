package io.quorate.etcdsim;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.List;

/**
 * The request of one watcher and the responses that it received.
 *
 * @param responses the creation response, events and progress notifications, in order
 */
public record WatchTranscript(WatchCreateRequest request, List<WatchResponse> responses) {}
