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
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>fact</em> is one event in a saga's log.
 *   <li>The <em>ledger</em> is a saga's durable state, computed by replaying its log.
 *   <li>An <em>outline</em> is the stored description of a saga's steps and their dependencies.
 *   <li>A <em>retired</em> step is one that a migration has removed from the definition.
 * </ul>
 *
 * <p>For other terms, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.saga;

import org.jspecify.annotations.NullMarked;
