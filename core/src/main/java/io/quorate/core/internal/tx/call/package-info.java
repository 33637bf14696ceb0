/**
 * Turns one call of a step or participant into a verdict; not API.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code CallRules}, which derives the verdict from the record of an attempt and from
 * how the application's code ended.
 *
 * <ul>
 *   <li>The record: while the code runs, clients and barriers add each request and its response as
 *       an {@code Exchange} to the {@code ExchangeLog} of the current {@code Attempt}. They decide
 *       nothing.
 *   <li>Rules: {@code DefaultRule}, {@code ReceiptRule} and {@code UncheckedRule}, with their
 *       inputs {@code Check}, {@code Situation} and {@code Ending}.
 *   <li>Failures: the protocols handle an unknown outcome by its {@code Failure}, whose phrase
 *       begins the text that is stored and sent. {@code Causes} reads the rest of that text. {@code
 *       LostRaces}, {@code CallbackFailures} and {@code ForeignText} classify or clean errors.
 *   <li>Requests and responses: {@code CallHeaders}, {@code OwnKeys}, {@code HttpVerdicts}, {@code
 *       PollAfter} and {@code VerdictException}.
 *   <li>Barriers: {@code BarrierCalls}, {@code BarrierResponse}, {@code DueTimes}, kinds of work
 *       such as {@code NamedWork}, and exceptions such as {@code RejectedCallException}.
 *   <li>Optional interfaces: {@code QueuedCalls}, {@code ExpiringCalls} and {@code DescribedChecks}
 *       for protocols; {@code WaitObserver} and {@code HandoverObserver} for observers.
 * </ul>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>change</em> is a request that may modify a participant's data.
 *   <li>A step's <em>check</em> is the evidence that its verdict needs. A <em>guarded</em> step
 *       needs receipts, an <em>external</em> one the declared statuses of another party's API, and
 *       an <em>unchecked</em> one only a normal return. By <em>default</em>, a step needs a normal
 *       return that no recorded change contradicts.
 * </ul>
 */
@NullMarked
package io.quorate.core.internal.tx.call;

import org.jspecify.annotations.NullMarked;
