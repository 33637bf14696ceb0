package io.quorate.saga;

import io.quorate.core.internal.tx.protocol.MessageModel;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes a saga's signals, replies and effects to the crash tests. */
record SagaSimulation<I>(TransactionProtocol<SagaState<I>> protocol)
    implements MessageModel<SagaState<I>> {

  @Override
  public List<Standing.Branch> branchesWithEffect(SagaState<I> state, Standing standing) {
    SagaLedger ledger = state.ledger();
    Map<String, Set<String>> bypassed = new HashMap<>();
    List<Standing.Branch> kept = new ArrayList<>();
    for (Standing.Branch branch : standing.branches()) {
      String name = branch.name();
      Set<String> after = new HashSet<>();
      branch
          .after()
          .forEach(earlier -> after.addAll(bypassed.getOrDefault(earlier, Set.of(earlier))));
      SagaFact.Outline outline = ledger.outline(name);
      if (outline == null
          || !outline.role().hasEffect()
          || ledger.isGated(name)
          || ledger.flow(name).isSkipped()) {
        bypassed.put(name, after);
      } else {
        kept.add(
            new Standing.Branch(
                name,
                after,
                branch.undoable(),
                branch.state(),
                branch.attempts(),
                branch.detail()));
      }
    }
    return kept;
  }

  @Override
  public List<Wait> waits(SagaState<I> state) {
    return state.ledger().began().outline().stream()
        .filter(step -> step.role() == StepRole.AWAIT)
        .map(step -> new Wait(step.step(), state.ledger().flow(step.step()).until()))
        .toList();
  }

  @Override
  public boolean isRequest(SagaState<I> state, String branch) {
    return state.definitionOf(branch).role() == StepRole.REQUEST;
  }

  @Override
  public boolean canDecode(SagaState<I> state, String branch, byte[] value) {
    return !state.definition().shape().has(branch)
        || StepCalls.checked(state.definitionOf(branch), new Verdict.Ok(value))
            instanceof Verdict.Ok;
  }

  @Override
  public byte[] signal(String branch, byte[] value, Instant now) {
    return SagaRequests.encode(new SagaFact.Signaled(branch, value, now, "", ""));
  }

  @Override
  public byte[] reply(BranchRef request, Verdict verdict) {
    return SagaRequests.encode(new SagaFact.Replied(request.branch(), request.phase(), verdict));
  }
}
