package io.quorate.saga.scripts;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.saga.scripts.Party.Remote.Response;
import io.quorate.testsupport.ClientModel;
import java.util.ArrayList;
import java.util.List;

/** A client whose requests Quorate records, as its {@link ClientModel} describes. */
record ModelledClient(ClientModel model, Party.Remote party) implements Client {
  @Override
  public Verdict call(BranchRef ref, Event event) {
    return send(ref, null, event);
  }

  @Override
  public List<Resend> resends(Event first) {
    List<Resend> resends = new ArrayList<>(Client.super.resends(first));
    // The policy repeats no change at an API without keys, and never sees a broken body.
    boolean hasKeys = !(party instanceof Provider provider) || provider.hasKeys();
    if (model == ClientModel.SPRING && hasKeys && first != Event.BODY_LOST) {
      resends.add(Resend.BY_THE_POLICY);
    }
    if (first == Event.REPLY_LOST || first == Event.DELAYED) {
      resends.add(Resend.UNSEEN);
    }
    return resends;
  }

  @Override
  public Verdict resend(BranchRef ref, Event first, Resend how, Event second) {
    return switch (how) {
      case BY_THE_POLICY -> send(ref, first, second);
      case UNSEEN -> {
        party.receive(ref.phase(), first);
        yield call(ref, second);
      }
      default -> Client.super.resend(ref, first, how, second);
    };
  }

  /** Sends one request, or two under the policy if {@code earlier} is not null. */
  private Verdict send(BranchRef ref, Event earlier, Event event) {
    var kind = model == ClientModel.SPRING ? Exchange.Kind.REMOTE : Exchange.Kind.PARTICIPANT;
    var entry = Attempt.begin(ref, new Exchange.Request(kind, "bank", "POST /", "", false));
    int first =
        earlier == null ? ClientModel.NO_CONNECTION : party.receive(ref.phase(), earlier).end();
    if (ClientModel.isResentAfter(first)) {
      entry.markResent();
    }
    Response response = party.receive(ref.phase(), event);
    var report = model.report(ClientModel.endOfResend(first, response.end()));
    Verdict verdict =
        switch (report.meaning()) {
          case SUCCESS -> StepCode.OK;
          case REFUSAL -> new Verdict.No("declined");
          case POLL -> new Verdict.Ongoing(event.pollAfter());
          case FAILURE -> new Verdict.Unknown(event.name());
          case IN_PROGRESS -> Verdict.Unknown.inProgress(event.name());
        };
    var error = new Failed(event.name());
    entry.end(report.status(), response.receipt(), verdict, error::equals);
    if (report.isThrown()) {
      throw error;
    }
    return report.status() == 202 ? new Verdict.Ongoing(event.pollAfter()) : verdict;
  }
}
