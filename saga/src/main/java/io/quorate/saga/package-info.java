// Terms of the implementation:
// - A fact is one event in a saga's log.
// - The ledger is a saga's durable state, computed by replaying its log.
// - An outline is the stored description of a saga's steps and their dependencies.

/**
 * Saga orchestration: distributed transactions made of local transactions and their compensations.
 *
 * <p>A {@link io.quorate.saga.SagaDefinition} is built from typed {@link io.quorate.saga.Step}s; a
 * {@link io.quorate.saga.SagaCoordinator} runs it on a durable {@link
 * io.quorate.core.tx.log.TransactionLog} and returns an {@link io.quorate.core.tx.Outcome}.
 *
 * <pre>
 *   Steps&lt;Order&gt; steps ──▶ Step, Step, … ──▶ SagaDefinition ──▶ SagaCoordinator ──▶ Outcome
 * </pre>
 *
 * <h2>Source map</h2>
 *
 * <p>To read the implementation, start with {@code SagaProtocol}, the state machine, and {@code
 * SagaPlan}, which decides what a saga does next.
 *
 * <ul>
 *   <li>Definitions: {@code Steps}, {@code SagaBuilder}, {@code StepPolicy}, {@code SagaShape},
 *       {@code ForEach}, {@code Choice} and {@code Nesting}.
 *   <li>Transitions: {@code SagaReply}, {@code SagaResolution}, {@code SagaWaits}, {@code
 *       SagaLists}, {@code SagaLocks} and {@code SagaTransitionBuilder}.
 *   <li>State: {@code SagaState}, {@code SagaLedger}, {@code StepState}, {@code StepFlow} and
 *       {@code StepEvidence}.
 *   <li>Log records: {@code SagaFact}, {@code SagaHistory}, {@code RetryRecords}, {@code
 *       QueuedMark}, {@code SagaDueTimes} and the "Codec" classes.
 *   <li>Calling steps: {@code StepCalls}, {@code StepContext}, {@code SagaChecks}, {@code
 *       ExternalCalls}, {@code Lookups}, {@code PivotWork} and {@code InputChanges}.
 *   <li>Signals and replies: {@code Signals}, {@code SignalRelay} and {@code SagaRequests}.
 *   <li>Versions: {@code Migration}, {@code StepNames} and {@code DeploymentCheck}.
 *   <li>Results and operator views: {@code SagaResults}, {@code SagaStanding}, {@code SagaGraph}
 *       and {@code SagaTimeline}.
 *   <li>Test support: {@code TestSagas}, {@code ManualPort}, {@code MemoryLog} and {@code
 *       SagaSimulation}.
 * </ul>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>compensatable</em> step has a <em>compensation</em>, which undoes its action if the
 *       saga fails.
 *   <li>The <em>pivot</em> is the point of no return: once this step has succeeded, the saga cannot
 *       be undone. A saga has at most one.
 *   <li>A <em>retriable</em> step comes after all compensatable steps and the pivot. It has no
 *       compensation, and must eventually succeed.
 *   <li>A <em>signal</em> is a value that the application sends to a waiting step.
 *   <li>A <em>parked</em> saga cannot continue by itself, and waits for an operator.
 *   <li>A <em>migration</em> moves unfinished sagas to a newer version of their definition.
 *   <li>A <em>retired</em> step is one that a migration has removed from the definition.
 * </ul>
 *
 * <p>For other terms, see the package {@code io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.saga;

import org.jspecify.annotations.NullMarked;
