package io.quorate.saga.scripts;

import static io.quorate.saga.scripts.VirtualCoordinator.BRANCH;

import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.commitment.BranchPlan;
import io.quorate.core.internal.tx.commitment.Commitment;
import io.quorate.core.internal.tx.commitment.Opening;
import io.quorate.core.internal.tx.commitment.Participants;
import io.quorate.core.internal.tx.commitment.Registration;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.testsupport.ClientModel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * One combination of a client, a check and a kind of step, which starts the runs of its scripts.
 */
final class Row implements AutoCloseable {
  enum Via {
    HTTP_PARTICIPANT,
    GRPC,
    SPRING,
    SDK,
    /** {@code Barrier.execute}. */
    BARRIER,
    /** {@code Barrier.executeIn}. */
    FRAMEWORK
  }

  /** The last three are external. */
  enum Evidence {
    DEFAULT,
    GUARDED,
    NO_KEYS,
    KEYS,
    SETTLING
  }

  enum Kind {
    PIVOT,
    COMPENSATABLE,
    RETRIABLE,
    /** An {@code externalPivot}. */
    LOOKUP,
    TCC
  }

  enum Start {
    FRESH,
    NO_DEADLINE,
    /** The API has paid, and a restore or the retention has removed that from the log. */
    RESTORED
  }

  private static final ExternalApi API =
      ExternalApi.defaults().withRefusals(402, 422).withNothingToUndo(404);

  private final Via via;
  private final Kind kind;
  private final Check check;
  private final LocalBarrier local;
  private final TransactionProtocol<?> withDeadline;
  private final TransactionProtocol<?> withoutDeadline;
  private final byte[] input;
  private StepCode code;

  Row(Via via, Evidence evidence, Kind kind) throws SQLException {
    this.via = via;
    this.kind = kind;
    ExternalApi api = API.withOwnClient(via == Via.SDK);
    check =
        switch (evidence) {
          case DEFAULT -> new Check.Default();
          case GUARDED -> new Check.Guarded(false);
          case NO_KEYS -> new Check.External(api);
          case KEYS, SETTLING ->
              new Check.External(
                  api.withKeyLifetime(Duration.ofHours(23))
                      .withSettling(evidence == Evidence.SETTLING));
        };
    local =
        via == Via.BARRIER || via == Via.FRAMEWORK
            ? new LocalBarrier(via + "-" + evidence + "-" + kind, via == Via.FRAMEWORK)
            : null;
    if (kind == Kind.TCC) {
      withDeadline = tcc();
      withoutDeadline = null;
      var branch = new BranchPlan(BRANCH, BRANCH, new byte[0]);
      input = new Opening(Run.DEADLINE, List.of(branch), true).encode();
    } else {
      var saga = SagaDefinition.named("order", 1, Codec.string()).then(step());
      withoutDeadline = saga.build().protocol();
      withDeadline = saga.deadline(Run.DEADLINE).build().protocol();
      input = Codec.string().encode("lamp");
    }
  }

  /** Returns the code of the latest run. */
  StepCode code() {
    return code;
  }

  Run start(Script script) throws SQLException {
    Party party =
        check instanceof Check.External(ExternalApi api)
            ? new Provider(api, kind == Kind.LOOKUP)
            : local == null ? new RemoteBarrier() : local.cleared();
    Client client =
        switch (via) {
          case BARRIER, FRAMEWORK -> local;
          case SDK -> new Sdk((Provider) party);
          default -> new ModelledClient(ClientModel.valueOf(via.name()), (Party.Remote) party);
        };
    code = new StepCode(script, party, client, kind == Kind.PIVOT || check.isSettling());
    int starts = kind == Kind.TCC ? 1 : kind == Kind.LOOKUP ? 3 : 2;
    Start start = script.choose(List.of(Start.values()).subList(0, starts));
    if (start == Start.RESTORED) {
      ((Provider) party).receive(Phase.TRY, Event.WORKS);
    }
    return start == Start.NO_DEADLINE
        ? new Run(script, code, new VirtualCoordinator<>(withoutDeadline, input), null)
        : new Run(
            script,
            code,
            new VirtualCoordinator<>(withDeadline, input),
            VirtualCoordinator.START.plus(Run.DEADLINE));
  }

  private Step<String, Void> step() {
    var steps = Step.on(String.class);
    Step.Call<String> act = (call, _) -> code.run(call.branch(), call.isRepeat());
    if (kind == Kind.LOOKUP) {
      ExternalApi api = ((Check.External) check).api();
      return steps.externalPivot(BRANCH, Codec.nothing(), api, act, (_, _) -> code.lookUp());
    }
    Step<String, Void> step =
        switch (kind) {
          case PIVOT -> steps.pivotCall(BRANCH, Codec.nothing(), act);
          case RETRIABLE -> steps.retriableCall(BRANCH, Codec.nothing(), act);
          default ->
              steps.compensatableCall(
                  BRANCH, Codec.nothing(), act, (call, _, _) -> code.run(call.branch(), true));
        };
    return switch (check) {
      case Check.Guarded _ -> step.guarded();
      case Check.External(ExternalApi api) -> step.external(api);
      default -> step;
    };
  }

  private TransactionProtocol<?> tcc() {
    return Commitment.protocol(
        new ProtocolId("tcc", "transaction", 1),
        Registration.FORCED,
        new Participants() {
          @Override
          public Terms terms(String participant) {
            return Terms.defaults();
          }

          @Override
          public Check check(String participant) {
            return check;
          }

          @Override
          public boolean allowsManualCompletion() {
            return true;
          }

          @Override
          public Verdict perform(BranchRef ref, BranchPlan branch, byte[] held) {
            return code.run(ref, ref.attempt() > 1);
          }
        });
  }

  @Override
  public void close() throws SQLException {
    if (local != null) {
      local.close();
    }
  }
}
