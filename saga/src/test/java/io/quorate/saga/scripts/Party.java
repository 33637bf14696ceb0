package io.quorate.saga.scripts;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The participant of one run, which keeps the record of what has really happened. */
interface Party {
  /** Returns what can happen to a request of the action, beginning with the usual event. */
  List<Event> events();

  /** Completes the work that is still on its way, and returns the ledger. */
  Ledger settle();

  /** Returns the outages that it can have, beginning with none. */
  List<Outage> outages();

  /** A participant in another process. */
  interface Remote extends Party {
    /**
     * The end of a request.
     *
     * @param end a status, or one of the constants of {@code ClientModel}
     */
    record Response(int end, @Nullable Receipt receipt) {}

    Response receive(Phase phase, Event event);
  }
}
