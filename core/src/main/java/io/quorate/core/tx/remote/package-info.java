/**
 * The wire protocol for calling remote participants. {@link io.quorate.core.tx.remote.TxHeaders} is
 * the contract that all protocols share: it carries a {@link io.quorate.core.tx.BranchRef} in
 * headers. A participant is a {@link io.quorate.core.tx.remote.BranchHandler}; {@code remote.http}
 * and {@code remote.grpc} deliver the calls to it and return its {@link
 * io.quorate.core.tx.Verdict}s.
 *
 * <table>
 * <caption>Request headers</caption>
 * <tr><th>header</th><th>value</th></tr>
 * <tr><td>{@code Tx-Id}</td><td>the transaction</td></tr>
 * <tr><td>{@code Tx-Branch}</td><td>the branch's name</td></tr>
 * <tr><td>{@code Tx-Phase}</td><td>{@code try}, {@code confirm} or {@code cancel}</td></tr>
 * <tr><td>{@code Tx-Attempt}</td><td>1 for the first call of the phase</td></tr>
 * <tr><td>{@code Tx-Epoch}, {@code Tx-Epoch-Owner}</td><td>the coordinator's fencing token: a participant rejects a number that is smaller than one it has seen</td></tr>
 * <tr><td>{@code Tx-Started}</td><td>when the transaction began, ISO 8601, by the log's clock</td></tr>
 * <tr><td>{@code Tx-Due}</td><td>only in sagas older than an hour: when this call and its step's action became due</td></tr>
 * <tr><td>{@code Idempotency-Key}</td><td>the same for every attempt of a phase of a branch</td></tr>
 * <tr><td>{@code traceparent}, {@code tracestate}</td><td>W3C Trace Context, if the call is traced</td></tr>
 * </table>
 *
 * <table>
 * <caption>Responses</caption>
 * <tr><th>verdict</th><th>HTTP</th><th>gRPC</th></tr>
 * <tr><td>{@code Ok}</td><td>2xx, the body is the result</td><td>OK, the message is the
 *     result</td></tr>
 * <tr><td>{@code No}</td><td>409, the body is the reason</td><td>FAILED_PRECONDITION or ABORTED
 *     with the trailer {@code tx-refused}</td></tr>
 * <tr><td>{@code Conflict}</td><td>409 with the header {@code Tx-Conflict}</td>
 *     <td>the same with {@code tx-conflict}</td></tr>
 * <tr><td>{@code Ongoing}</td><td>425, {@code Retry-After} in seconds</td><td>the same with
 *     {@code tx-ongoing}, in milliseconds</td></tr>
 * <tr><td>{@code Unknown}</td><td>everything else</td><td>everything else</td></tr>
 * </table>
 *
 * A barrier adds its {@link io.quorate.core.tx.Receipt} in the header or trailer {@code
 * Tx-Receipt}. Only a response from the participant itself is definite. A status that a proxy, a
 * framework or a client library could have generated, a truncated response and an oversized
 * response are all {@code Unknown}.
 */
@NullMarked
package io.quorate.core.tx.remote;

import org.jspecify.annotations.NullMarked;
