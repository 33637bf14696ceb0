package io.quorate.saga.scripts;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.testsupport.ClientModel;
import java.util.List;

/** A barrier in another service. */
final class RemoteBarrier implements Party.Remote {
  private static final List<Event> EVENTS =
      List.of(
          Event.WORKS,
          Event.DECLINES,
          Event.REPLY_LOST,
          Event.DELAYED,
          Event.UNREACHABLE,
          Event.WORK_FAILS,
          Event.BUSY,
          Event.SHORT_POLL,
          Event.LONG_POLL);

  private Ledger ledger = Ledger.EMPTY;

  /** Whether the row holds a refusal or a cancel, so that no action can apply any more. */
  private boolean isClosed;

  /** Whether a delayed or slow request will still reach the row. */
  private boolean isOnItsWay;

  @Override
  public List<Event> events() {
    return EVENTS;
  }

  @Override
  public List<Outage> outages() {
    return List.of(Outage.NONE, Outage.UNREACHABLE_FOR_MINUTES, Outage.UNREACHABLE_FOR_HOURS);
  }

  @Override
  public Response receive(Phase phase, Event event) {
    isOnItsWay |= event == Event.DELAYED || event.isPoll();
    return switch (event) {
      case UNREACHABLE -> new Response(ClientModel.NO_CONNECTION, null);
      case BUSY -> new Response(429, null);
      case WORK_FAILS -> new Response(500, Receipt.ROLLED_BACK); // Perhaps before it reads the row.
      case DELAYED -> new Response(504, null);
      case REPLY_LOST -> {
        execute(phase, event);
        yield new Response(ClientModel.NO_RESPONSE, null);
      }
      default -> execute(phase, event);
    };
  }

  private Response execute(Phase phase, Event event) {
    if (ledger.applied() == 0 && phase == Phase.CANCEL) {
      isClosed = true;
      return new Response(200, Receipt.EMPTY);
    }
    isClosed |= event == Event.DECLINES && ledger.applied() == 0;
    if (phase == Phase.TRY && (isClosed || ledger.undone() > 0)) {
      return new Response(409, Receipt.REFUSED);
    }
    if (ledger.of(phase) == 0) {
      if (event.isPoll()) {
        return new Response(425, null);
      }
      ledger = ledger.plus(phase);
    }
    return new Response(200, Receipt.APPLIED);
  }

  @Override
  public Ledger settle() {
    if (isOnItsWay) {
      execute(Phase.TRY, Event.WORKS);
    }
    return ledger;
  }
}
