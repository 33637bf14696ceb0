/**
 * Turns one call of a step or participant into a verdict; not API.
 *
 * <p>While the application's code runs, clients and barriers record each request and its response
 * as an {@link io.quorate.core.internal.tx.call.Exchange} in the current {@link
 * io.quorate.core.internal.tx.call.Attempt}. They decide nothing. {@link
 * io.quorate.core.internal.tx.call.CallRules} then derives the verdict from that record and from
 * how the code ended. The protocols handle an unknown outcome by its {@link
 * io.quorate.core.internal.tx.call.Failure}, whose phrase begins the text that is stored and sent.
 * {@link io.quorate.core.internal.tx.call.Causes} reads the rest of that text.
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
