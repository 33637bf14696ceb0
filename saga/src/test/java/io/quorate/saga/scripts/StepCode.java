package io.quorate.saga.scripts;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.saga.scripts.Client.Resend;
import java.util.List;
import java.util.Optional;

/** The application's code in one run: what it sends, and what it makes of the result. */
final class StepCode {
  static final Verdict OK = new Verdict.Ok(new byte[0]);

  /** What the code of an attempt does. The last four make no call. */
  enum Code {
    /** It returns or throws what its client does. */
    PASSES,
    SWALLOWS,
    THROWS,
    REFUSES,
    THROWS_FIRST,
    REFUSES_FIRST,
    POLLS_SOON,
    POLLS_LATER
  }

  enum Lookup {
    RESPONDS,
    LOOKUP_FAILS,
    /** It misses a record that exists. */
    LOOKUP_LAGS
  }

  private static final List<Code> ANY_CODE = List.of(Code.values());
  private static final List<Code> AFTER_THE_ACTION = List.of(Code.PASSES, Code.SWALLOWS);

  /** {@code withOwnClient} believes the code, which must therefore not hide its client's errors. */
  private static final List<Code> AROUND_AN_SDK =
      ANY_CODE.stream().filter(code -> code != Code.SWALLOWS && code != Code.REFUSES).toList();

  private static final List<Code> WITHOUT_OWN_REFUSAL =
      AROUND_AN_SDK.stream().filter(code -> code != Code.REFUSES_FIRST).toList();
  private static final List<Event> LATER_EVENTS =
      List.of(Event.WORKS, Event.REPLY_LOST, Event.UNREACHABLE, Event.WORK_FAILS);

  private final Script script;
  private final Party party;
  private final Client client;
  private final boolean isRefusalFinal;

  /** The event of every request during an outage, and otherwise {@code null}. */
  private Event outage;

  private boolean hadDoubt;

  /**
   * With {@code isRefusalFinal}, neither a compensation nor a lookup checks a refusal on a repeat.
   */
  StepCode(Script script, Party party, Client client, boolean isRefusalFinal) {
    this.script = script;
    this.party = party;
    this.client = client;
    this.isRefusalFinal = isRefusalFinal;
  }

  Party party() {
    return party;
  }

  void setOutage(Event event) {
    outage = event;
  }

  /** Returns whether any request has had an unclear response. */
  boolean hadDoubt() {
    return hadDoubt;
  }

  Optional<Verdict> lookUp() {
    boolean hasRecord = ((Provider) party).hasRecord();
    Lookup lookup =
        outage != null && outage != Event.BUSY
            ? Lookup.LOOKUP_FAILS
            : script.choose(List.of(Lookup.values()).subList(0, hasRecord ? 3 : 2));
    return switch (lookup) {
      case RESPONDS -> Optional.of(OK).filter(_ -> hasRecord);
      case LOOKUP_FAILS -> throw new Failed("503");
      case LOOKUP_LAGS -> Optional.empty();
    };
  }

  /** Runs one attempt of any phase. */
  Verdict run(BranchRef ref, boolean isRepeat) {
    Code code = script.choose(codes(ref.phase(), isRepeat));
    Verdict verdict = OK;
    try {
      verdict = code.compareTo(Code.REFUSES) > 0 ? OK : send(ref);
    } catch (RuntimeException failed) {
      if (code == Code.PASSES || isAccepted(code)) {
        throw failed;
      }
    }
    return switch (code) {
      case PASSES -> verdict;
      case SWALLOWS -> OK;
      case THROWS, THROWS_FIRST -> throw new Failed("the mail server is down");
      case REFUSES, REFUSES_FIRST -> isAccepted(code) ? verdict : refuse();
      case POLLS_SOON -> new Verdict.Ongoing(Event.SHORT_POLL.pollAfter());
      case POLLS_LATER -> new Verdict.Ongoing(Event.LONG_POLL.pollAfter());
    };
  }

  private static Verdict refuse() {
    throw new Refusal("the quote has expired");
  }

  /** A refusal after an API's 2xx reports a decline in its body, which this API never sends. */
  private boolean isAccepted(Code code) {
    return code == Code.REFUSES && party instanceof Provider provider && provider.hasAcceptedLast();
  }

  private List<Code> codes(Phase phase, boolean isRepeat) {
    if (!(client instanceof Sdk)) {
      return phase == Phase.TRY ? ANY_CODE : AFTER_THE_ACTION;
    }
    if (phase != Phase.TRY) {
      return List.of(Code.PASSES);
    }
    return isRepeat && isRefusalFinal ? WITHOUT_OWN_REFUSAL : AROUND_AN_SDK;
  }

  private Verdict send(BranchRef ref) {
    Event first = event(ref.phase());
    Resend resend =
        first.invitesResend() && ref.phase() == Phase.TRY
            ? script.choose(client.resends(first))
            : Resend.NOBODY;
    return resend == Resend.NOBODY
        ? client.call(ref, first)
        : client.resend(ref, first, resend, event(ref.phase()));
  }

  private Event event(Phase phase) {
    Event event =
        outage != null ? outage : script.choose(phase == Phase.TRY ? party.events() : LATER_EVENTS);
    hadDoubt |= event.leavesDoubt() || event.isPoll();
    return event;
  }
}
