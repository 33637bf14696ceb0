package io.quorate.etcdsim;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.Event.EventType;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchCreateRequest.FilterType;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.store.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** Compares what watchers were told with what has happened. */
public final class WatchChecker {
  private final List<Event> happened;
  private final boolean oneKeyEach;

  /**
   * A checker.
   *
   * @param happened all events in order, with the earlier values
   * @param oneKeyEach whether no revision has several events
   */
  public WatchChecker(List<Event> happened, boolean oneKeyEach) {
    this.happened = List.copyOf(happened);
    this.oneKeyEach = oneKeyEach;
  }

  /** The first guarantee that was broken; empty if none was. */
  public Optional<Guarantee> check(Watched watched) {
    for (Guarantee each : Guarantee.values()) {
      if (!holds(each, watched)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** What a watcher was told, and what has happened, in short. */
  public String describe(Watched watched) {
    WatchCreateRequest request = watched.request();
    StringBuilder text =
        new StringBuilder(
            "%s..%s from %d %s, told"
                .formatted(
                    request.getKey().toStringUtf8(),
                    request.getRangeEnd().toStringUtf8(),
                    request.getStartRevision(),
                    request.getFiltersList()));
    for (WatchResponse each : watched.responses()) {
      text.append(each.getCreated() ? " created@" : each.getEventsCount() == 0 ? " progress@" : "");
      if (each.getEventsCount() == 0) {
        text.append(each.getHeader().getRevision());
      } else {
        text.append(' ').append(describe(each.getEventsList()));
      }
    }
    return text.append(", happened ").append(describe(happened)).toString();
  }

  private static List<String> describe(List<Event> events) {
    return events.stream()
        .map(
            each ->
                "%d%s%s"
                    .formatted(
                        revision(each),
                        each.getType() == EventType.PUT ? "+" : "-",
                        each.getKv().getKey().toStringUtf8()))
        .toList();
  }

  private boolean holds(Guarantee guarantee, Watched watched) {
    return switch (guarantee) {
      case FILTER -> events(watched).stream().allMatch(each -> wants(watched.request(), each));
      case ORDERED -> isOrdered(events(watched));
      case UNIQUE -> isUnique(events(watched));
      case ATOMIC -> isAtomic(watched);
      case BOOKMARKABLE -> isBookmarkable(watched);
      case RESUMABLE -> isResumable(watched);
      case IS_CREATE -> agree(watched, (told, event) -> isCreate(told) == isCreate(event));
      case RELIABLE -> isReliable(watched);
      case PREVIOUS ->
          agree(
              watched,
              (told, event) ->
                  !told.hasPrevKv()
                      || (event.hasPrevKv() && isSame(told.getPrevKv(), event.getPrevKv())));
    };
  }

  private static List<Event> events(Watched watched) {
    return watched.responses().stream().flatMap(each -> each.getEventsList().stream()).toList();
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  private static boolean wants(WatchCreateRequest request, Event event) {
    FilterType left = event.getType() == EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
    return KeyRange.of(request.getKey().toByteArray(), request.getRangeEnd().toByteArray())
            .contains(event.getKv().getKey().toByteArray())
        && !request.getFiltersList().contains(left);
  }

  private static boolean isOrdered(List<Event> events) {
    for (int i = 1; i < events.size(); i++) {
      if (revision(events.get(i)) < revision(events.get(i - 1))) {
        return false;
      }
    }
    return true;
  }

  private record Place(long revision, ByteString key) {}

  private boolean isUnique(List<Event> events) {
    Set<Place> seen = new HashSet<>();
    return events.stream()
        .allMatch(
            each ->
                seen.add(
                    new Place(
                        revision(each), oneKeyEach ? ByteString.EMPTY : each.getKv().getKey())));
  }

  private static boolean isAtomic(Watched watched) {
    long last = 0;
    boolean mayGoOn = false;
    for (WatchResponse each : watched.responses()) {
      if (each.getEventsCount() > 0) {
        if (revision(each.getEvents(0)) == last && !mayGoOn) {
          return false;
        }
        last = revision(each.getEvents(each.getEventsCount() - 1));
        mayGoOn = each.getFragment();
      }
    }
    return true;
  }

  private static boolean isProgress(WatchResponse response) {
    return response.getEventsCount() == 0 && !response.getCanceled();
  }

  private static boolean isBookmarkable(Watched watched) {
    long reported = 0;
    long last = 0;
    for (WatchResponse each : watched.responses()) {
      for (Event event : each.getEventsList()) {
        if (revision(event) <= reported) {
          return false;
        }
        last = revision(event);
      }
      // A watcher of the past is created with the present revision: that reports no progress.
      boolean isPast = each.getCreated() && watched.request().getStartRevision() != 0;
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

  private boolean isResumable(Watched watched) {
    long from = watched.request().getStartRevision();
    List<Event> told = events(watched);
    if (from == 0 || told.isEmpty()) {
      return true;
    }
    return happened.stream()
        .filter(each -> revision(each) >= from && wants(watched.request(), each))
        .findFirst()
        .filter(first -> isSame(first, told.getFirst()))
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

  /** Compares each event that was told with the one that happened. */
  private boolean agree(Watched watched, BiPredicate<Event, Event> comparison) {
    return events(watched).stream()
        .allMatch(
            told ->
                happened.stream()
                    .filter(
                        each ->
                            revision(each) == revision(told)
                                && each.getKv().getKey().equals(told.getKv().getKey()))
                    .allMatch(event -> comparison.test(told, event)));
  }

  private boolean isReliable(Watched watched) {
    long from = watched.request().getStartRevision();
    long to = 0;
    for (WatchResponse each : watched.responses()) {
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
        happened.stream()
            .filter(
                each ->
                    revision(each) >= begin
                        && revision(each) <= end
                        && wants(watched.request(), each))
            .toList();
    List<Event> told = events(watched);
    if (begin == 0 || told.size() != expected.size()) {
      return told.isEmpty() && (begin == 0 || expected.isEmpty());
    }
    for (int i = 0; i < told.size(); i++) {
      if (!isSame(told.get(i), expected.get(i))) {
        return false;
      }
    }
    return true;
  }
}
