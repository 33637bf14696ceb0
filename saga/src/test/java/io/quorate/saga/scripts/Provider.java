package io.quorate.saga.scripts;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Phase;
import io.quorate.testsupport.ClientModel;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Another party's API that keeps the promises of its {@link ExternalApi}, and no others. */
final class Provider implements Party.Remote {
  private static final List<Event> WITH_LOOKUP = List.of(Event.values());
  private static final List<Event> WITHOUT_LOOKUP =
      WITH_LOOKUP.stream().filter(event -> event != Event.REJECTS_402).toList();

  private final ExternalApi api;
  private final boolean hasLookup;

  /** The status that is stored under the key of each phase. */
  private final Map<Phase, Integer> stored = new EnumMap<>(Phase.class);

  private Ledger ledger = Ledger.EMPTY;
  private int delayed;
  private int rejectsWith;
  private boolean declines;
  private boolean hasAcceptedLast;

  Provider(ExternalApi api, boolean hasLookup) {
    this.api = api;
    this.hasLookup = hasLookup;
  }

  @Override
  public List<Event> events() {
    return hasLookup ? WITH_LOOKUP : WITHOUT_LOOKUP;
  }

  @Override
  public List<Outage> outages() {
    return List.of(Outage.values()).subList(0, hasLookup ? 6 : 5);
  }

  @Override
  public Response receive(Phase phase, Event event) {
    declines |= event == Event.DECLINES;
    rejectsWith = event == Event.REJECTS ? 422 : event == Event.REJECTS_402 ? 402 : rejectsWith;
    delayed += event == Event.DELAYED && rejectsWith == 0 && !declines ? 1 : 0;
    int end =
        switch (event) {
          case UNREACHABLE -> ClientModel.NO_CONNECTION;
          case BUSY -> 429;
          case WORK_FAILS -> 500;
          case DELAYED -> 504;
          default -> phase == Phase.TRY ? act() : finish(phase);
        };
    hasAcceptedLast = end == 200 && event != Event.REPLY_LOST;
    if (event == Event.REPLY_LOST) {
      end = ClientModel.NO_RESPONSE;
    } else if (end == 200) {
      end = event == Event.BODY_LOST ? ClientModel.BROKEN_BODY : event.isPoll() ? 202 : end;
    }
    return new Response(end, null);
  }

  private int act() {
    return rejectsWith != 0 ? rejectsWith : once(Phase.TRY, declines ? 402 : 200);
  }

  private int finish(Phase phase) {
    if (ledger.applied() > 0) {
      return once(phase, 200);
    }
    // A step may do without settling only if its API rejects an action after its compensation.
    if (!api.isSettling()) {
      once(Phase.TRY, 402);
    }
    return 404;
  }

  private int once(Phase phase, int status) {
    Integer earlier = hasKeys() ? stored.putIfAbsent(phase, status) : null;
    if (earlier == null && status == 200) {
      ledger = ledger.plus(phase);
    }
    return earlier == null ? status : earlier;
  }

  boolean hasKeys() {
    return !api.keyLifetime().isZero();
  }

  /** Returns whether the last request has got a 2xx. */
  boolean hasAcceptedLast() {
    return hasAcceptedLast;
  }

  boolean hasRecord() {
    return ledger.applied() > 0;
  }

  @Override
  public Ledger settle() {
    for (; delayed > 0; delayed--) {
      once(Phase.TRY, 200);
    }
    return ledger;
  }

  /** Lets more time pass than the API remembers its keys. */
  void forgetKeys() {
    settle();
    stored.clear();
  }
}
