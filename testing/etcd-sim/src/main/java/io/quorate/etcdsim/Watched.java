package io.quorate.etcdsim;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.List;

/**
 * What one watcher was told.
 *
 * @param responses those with events, progress reports, and the one that created it
 */
public record Watched(WatchCreateRequest request, List<WatchResponse> responses) {}
