package io.quorate.testkit.crash;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the calls in flight and the participants that receive them. Calls may be delivered in
 * any order. The intermediate states of a call are unobservable, so its delivery, effect and reply
 * are one event unless a fault is injected. Not thread-safe.
 *
 * <p>A late call, whose reply no coordinator awaits, affects only its own branch and commutes with
 * the events of all others. It therefore suffices to try delivering it before each later call to
 * that branch, and at the end of the run.
 */
final class Network<S> {
  private final Run<S> run;
  private final ParticipantRule rule;
  private final List<SentCall<S>> inFlight = new ArrayList<>();
  private final List<SentCall<S>> late = new ArrayList<>();

  Network(Run<S> run, ParticipantRule rule) {
    this.run = run;
    this.rule = rule;
  }

  void send(SentCall<S> sent) {
    inFlight.add(sent);
  }

  /** How many calls wait to be delivered. */
  int inFlight() {
    return inFlight.size();
  }

  /** Delivers one of the calls in flight, possibly with a fault. */
  void deliver(int index) {
    SentCall<S> sent = inFlight.remove(index);
    maybeDeliverLateCalls(sent);
    Fault fault = chooseFault(sent);
    if (fault != null) {
      run.note("net", fault.name(), sent.key(), sent::name);
    }
    Messages<S> messages = run.messagesFor(sent);
    if (messages != null) {
      publish(sent, fault, messages);
      return;
    }
    switch (fault) {
      case null -> sent.reply(receive(sent, false));
      case REFUSAL -> sent.reply(receive(sent, true));
      case CALL_LOST -> sent.reply(new Verdict.Unknown("connection lost"));
      case REPLY_LOST -> {
        receive(sent, false);
        sent.reply(new Verdict.Unknown("connection lost"));
      }
      case CALL_LATE -> {
        late.add(sent);
        Verdict noAnswer = new Verdict.Unknown("no answer within " + sent.call().timeout());
        sent.from().schedule(run.now().plus(sent.call().timeout()), () -> sent.reply(noAnswer));
      }
      case DUPLICATE -> {
        Verdict verdict = receive(sent, false);
        late.add(sent);
        sent.reply(verdict);
      }
      case ONGOING -> {
        late.add(sent);
        sent.reply(new Verdict.Ongoing(Settings.POLL));
      }
      case SLOW -> {
        Verdict verdict = receive(sent, false);
        Instant after = sent.mailbox().wakeAt();
        sent.from()
            .schedule((after == null ? run.now() : after).plusNanos(1), () -> sent.reply(verdict));
      }
      default -> throw new IllegalStateException("fault " + fault + " does not apply to a call");
    }
  }

  /** Delivers a request through a broker, which acknowledges it whatever happens afterwards. */
  private void publish(SentCall<S> sent, @Nullable Fault fault, Messages<S> messages) {
    switch (fault) {
      case CALL_LOST -> {}
      case REPLY_LOST -> receive(sent, false);
      case CALL_LATE, ONGOING -> late.add(sent);
      case DUPLICATE -> {
        Verdict verdict = receive(sent, false);
        late.add(sent);
        messages.reply(sent, verdict);
        messages.reply(sent, verdict);
      }
      case null, default -> messages.reply(sent, receive(sent, fault == Fault.REFUSAL));
    }
    Verdict acknowledgement =
        fault == Fault.ONGOING
            ? new Verdict.Unknown("not acknowledged")
            : new Verdict.Ongoing(Duration.ZERO);
    if (fault == Fault.SLOW) {
      sent.from().schedule(run.now(), () -> sent.reply(acknowledgement));
    } else {
      sent.reply(acknowledgement);
    }
  }

  private @Nullable Fault chooseFault(SentCall<S> sent) {
    run.clearCandidates();
    if (sent.call().ref().phase() == Phase.TRY) {
      run.addCandidate(Fault.REFUSAL);
    }
    run.addCandidate(Fault.CALL_LOST);
    run.addCandidate(Fault.REPLY_LOST);
    run.addCandidate(Fault.CALL_LATE);
    run.addCandidate(Fault.DUPLICATE);
    run.addCandidate(Fault.ONGOING);
    Instant wakeAt = sent.mailbox().wakeAt();
    if (run.messagesFor(sent) != null
        || (wakeAt != null && wakeAt.isBefore(run.now().plus(sent.call().timeout())))) {
      run.addCandidate(Fault.SLOW);
    }
    return run.chooseFault();
  }

  private void maybeDeliverLateCalls(SentCall<S> next) {
    for (int i = 0; i < late.size(); i++) {
      SentCall<S> waiting = late.get(i);
      if (waiting.call().ref().tx().equals(next.call().ref().tx())
          && waiting.call().ref().branch().equals(next.call().ref().branch())
          && run.chooseAlternative(2) == 1) {
        late.remove(i--);
        arriveLate(waiting);
      }
    }
  }

  private void arriveLate(SentCall<S> sent) {
    Messages<S> messages = run.messagesFor(sent);
    run.note(
        "net",
        "LATE",
        sent.key(),
        () -> sent.name() + (messages == null ? " arrives; its reply is ignored" : " arrives"));
    Verdict verdict = receive(sent, false);
    if (messages != null) {
      messages.reply(sent, verdict);
    }
  }

  /** Delivers all remaining late calls, in order. */
  void deliverLateCalls() {
    List<SentCall<S>> rest = List.copyOf(late);
    late.clear();
    rest.forEach(this::arriveLate);
  }

  /**
   * Cancels a branch as its participant would after an inquiry finds no record of the transaction.
   */
  void cancelAfterInquiry(TxId tx, String branch, Epoch epoch) {
    Call call =
        new Call(new BranchRef(tx, branch, Phase.CANCEL, 1, epoch, run.now()), Settings.POLL);
    run.note(branch, "inquiry", 0, () -> "the log does not know " + tx);
    Verdict verdict =
        rule.receive(
            call,
            () -> {
              run.monitor().effect(call);
              return stubResponse(call);
            });
    run.monitor().onResponse(call, verdict);
  }

  /**
   * Abandons the calls of a transaction that has left memory. Each is either lost or delivered
   * late.
   */
  void orphan(SimMailbox<S> mailbox) {
    for (int i = 0; i < inFlight.size(); i++) {
      SentCall<S> sent = inFlight.get(i);
      if (sent.mailbox().equals(mailbox)) {
        inFlight.remove(i--);
        if (run.chooseAlternative(2) == 1) {
          late.add(sent);
        }
      }
    }
  }

  private Verdict receive(SentCall<S> sent, boolean refuses) {
    Call call = sent.call();
    Verdict verdict = rule.receive(call, () -> work(sent, refuses));
    run.note(
        call.ref().branch(),
        label(verdict),
        sent.key(),
        () ->
            "%s, attempt %d, epoch %d: %s"
                .formatted(
                    call.ref().phase(),
                    call.ref().attempt(),
                    call.ref().epoch().number(),
                    describe(verdict)));
    run.monitor().onResponse(call, verdict);
    return verdict;
  }

  private Verdict work(SentCall<S> sent, boolean refuses) {
    Call call = sent.call();
    if (refuses) {
      return new Verdict.No("refused");
    }
    Verdict verdict = run.settings().work().performing() ? perform(sent) : stubResponse(call);
    Messages<S> messages = run.messagesFor(sent);
    if (messages != null && (verdict instanceof Verdict.Ongoing || verdict instanceof Verdict.Ok)) {
      verdict = new Verdict.Ok(messages.value(call.ref().tx(), call.ref().branch()));
    }
    if (verdict instanceof Verdict.Ok) {
      run.note(
          call.ref().branch(), "effect", sent.key(), () -> call.ref().phase() + " takes effect");
      run.monitor().effect(call);
    }
    return verdict;
  }

  private Verdict perform(SentCall<S> sent) {
    try {
      return sent.work().get();
    } catch (Throwable thrown) {
      return new Verdict.Unknown(thrown.toString());
    }
  }

  /** Returns a stub participant's response, whose result is the branch name. */
  private static Verdict stubResponse(Call call) {
    return new Verdict.Ok(call.ref().branch().getBytes(StandardCharsets.US_ASCII));
  }

  private static String label(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok ok -> "ok";
      case Verdict.No no -> "no";
      case Verdict.Conflict conflict -> "conflict";
      case Verdict.Unknown unknown -> "unknown";
      case Verdict.Ongoing ongoing -> "ongoing";
    };
  }

  static String describe(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Ok(byte[] result) -> "Ok, " + result.length + " bytes";
      case Verdict.No(String reason) -> "No, " + reason;
      case Verdict.Conflict(String fact) -> "Conflict, " + fact;
      case Verdict.Unknown(String cause) -> "Unknown, " + cause;
      case Verdict.Ongoing ongoing -> "Ongoing";
    };
  }
}
