package io.quorate.etcdsim;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.Event.EventType;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchCreateRequest.FilterType;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.store.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** Checks the responses of a watcher against the store's event history and etcd's guarantees. */
public final class WatchChecker {
  private final List<Event> history;
  private final boolean oneKeyEach;

  /**
   * Creates a checker.
   *
   * @param history all events in order, with their previous values
   * @param oneKeyEach whether no revision has several events
   */
  public WatchChecker(List<Event> history, boolean oneKeyEach) {
    this.history = List.copyOf(history);
    this.oneKeyEach = oneKeyEach;
  }

  /** The first guarantee that was broken; empty if none was. */
  public Optional<Guarantee> check(WatchTranscript transcript) {
    for (Guarantee each : Guarantee.values()) {
      if (!holds(each, transcript)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** Summarizes the watcher's responses and the event history. */
  public String describe(WatchTranscript transcript) {
    WatchCreateRequest request = transcript.request();
    StringBuilder text =
        new StringBuilder(
            "%s..%s from %d %s, received"
                .formatted(
                    request.getKey().toStringUtf8(),
                    request.getRangeEnd().toStringUtf8(),
                    request.getStartRevision(),
                    request.getFiltersList()));
    for (WatchResponse each : transcript.responses()) {
      text.append(each.getCreated() ? " created@" : each.getEventsCount() == 0 ? " progress@" : "");
      if (each.getEventsCount() == 0) {
        text.append(each.getHeader().getRevision());
      } else {
        text.append(' ').append(describe(each.getEventsList()));
      }
    }
    return text.append(", history ").append(describe(history)).toString();
  }

  private static List<String> describe(List<Event> events) {
    return events.stream()
        .map(each ->
            "%d%s%s"
                .formatted(
                    revision(each),
                    each.getType() == EventType.PUT ? "+" : "-",
                    each.getKv().getKey().toStringUtf8()))
        .toList();
  }

  private boolean holds(Guarantee guarantee, WatchTranscript transcript) {
    return switch (guarantee) {
      case FILTER ->
          events(transcript).stream().allMatch(each -> matches(transcript.request(), each));
      case ORDERED -> isOrdered(events(transcript));
      case UNIQUE -> isUnique(events(transcript));
      case ATOMIC -> isAtomic(transcript);
      case BOOKMARKABLE -> isBookmarkable(transcript);
      case RESUMABLE -> isResumable(transcript);
      case IS_CREATE ->
          matchesHistory(transcript, (received, event) -> isCreate(received) == isCreate(event));
      case RELIABLE -> isReliable(transcript);
      case PREVIOUS ->
          matchesHistory(
              transcript,
              (received, event) ->
                  !received.hasPrevKv()
                      || (event.hasPrevKv() && isSame(received.getPrevKv(), event.getPrevKv())));
    };
  }

  private static List<Event> events(WatchTranscript transcript) {
    return transcript.responses().stream().flatMap(each -> each.getEventsList().stream()).toList();
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  private static boolean matches(WatchCreateRequest request, Event event) {
    FilterType excluding =
        event.getType() == EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
    return KeyRange.of(request.getKey().toByteArray(), request.getRangeEnd().toByteArray())
            .contains(event.getKv().getKey().toByteArray())
        && !request.getFiltersList().contains(excluding);
  }

  private static boolean isOrdered(List<Event> events) {
    for (int i = 1; i < events.size(); i++) {
      if (revision(events.get(i)) < revision(events.get(i - 1))) {
        return false;
      }
    }
    return true;
  }

  private record EventId(long revision, ByteString key) {}

  private boolean isUnique(List<Event> events) {
    Set<EventId> seen = new HashSet<>();
    return events.stream()
        .allMatch(each ->
            seen.add(
                new EventId(
                    revision(each), oneKeyEach ? ByteString.EMPTY : each.getKv().getKey())));
  }

  private static boolean isAtomic(WatchTranscript transcript) {
    long last = 0;
    boolean isFragment = false;
    for (WatchResponse each : transcript.responses()) {
      if (each.getEventsCount() > 0) {
        if (revision(each.getEvents(0)) == last && !isFragment) {
          return false;
        }
        last = revision(each.getEvents(each.getEventsCount() - 1));
        isFragment = each.getFragment();
      }
    }
    return true;
  }

  private static boolean isProgress(WatchResponse response) {
    return response.getEventsCount() == 0 && !response.getCanceled();
  }

  private static boolean isBookmarkable(WatchTranscript transcript) {
    long reported = 0;
    long last = 0;
    for (WatchResponse each : transcript.responses()) {
      for (Event event : each.getEventsList()) {
        if (revision(event) <= reported) {
          return false;
        }
        last = revision(event);
      }
      // With a start revision, the creation response has the current revision but implies no
      // progress.
      boolean isPast = each.getCreated() && transcript.request().getStartRevision() != 0;
      if (isProgress(each) && !isPast) {
        long now = each.getHeader().getRevision();
        if (now < Math.max(reported, last)) {
          return false;
        }
        reported = now;
      }
    }
    return true;
  }

  private boolean isResumable(WatchTranscript transcript) {
    long from = transcript.request().getStartRevision();
    List<Event> received = events(transcript);
    if (from == 0 || received.isEmpty()) {
      return true;
    }
    return history.stream()
        .filter(each -> revision(each) >= from && matches(transcript.request(), each))
        .findFirst()
        .filter(first -> isSame(first, received.getFirst()))
        .isPresent();
  }

  private static boolean isSame(Event one, Event other) {
    return one.getType() == other.getType() && isSame(one.getKv(), other.getKv());
  }

  private static boolean isSame(KeyValue one, KeyValue other) {
    return one.getKey().equals(other.getKey())
        && one.getModRevision() == other.getModRevision()
        && one.getValue().equals(other.getValue());
  }

  private static boolean isCreate(Event event) {
    return event.getType() == EventType.PUT
        && event.getKv().getCreateRevision() == event.getKv().getModRevision();
  }

  /** Compares each received event with its counterpart in the history. */
  private boolean matchesHistory(WatchTranscript transcript, BiPredicate<Event, Event> comparison) {
    return events(transcript).stream()
        .allMatch(received ->
            history.stream()
                .filter(each ->
                    revision(each) == revision(received)
                        && each.getKv().getKey().equals(received.getKv().getKey()))
                .allMatch(event -> comparison.test(received, event)));
  }

  private boolean isReliable(WatchTranscript transcript) {
    long from = transcript.request().getStartRevision();
    long to = 0;
    for (WatchResponse each : transcript.responses()) {
      boolean isProgress = isProgress(each) && !(each.getCreated() && from != 0);
      long first =
          each.getEventsCount() > 0
              ? revision(each.getEvents(0))
              : isProgress ? each.getHeader().getRevision() + 1 : 0;
      from = from == 0 ? first : from;
      if (each.getEventsCount() > 0) {
        to = Math.max(to, revision(each.getEvents(each.getEventsCount() - 1)));
      } else if (isProgress) {
        to = Math.max(to, each.getHeader().getRevision());
      }
    }
    long begin = from;
    long end = to;
    List<Event> expected =
        history.stream()
            .filter(each ->
                revision(each) >= begin
                    && revision(each) <= end
                    && matches(transcript.request(), each))
            .toList();
    List<Event> received = events(transcript);
    if (begin == 0 || received.size() != expected.size()) {
      return received.isEmpty() && (begin == 0 || expected.isEmpty());
    }
    for (int i = 0; i < received.size(); i++) {
      if (!isSame(received.get(i), expected.get(i))) {
        return false;
      }
    }
    return true;
  }
}
