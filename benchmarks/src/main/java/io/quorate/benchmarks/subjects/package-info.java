/**
 * Subjects that run on this module's class path: Quorate's components, and baselines that do the
 * same work without a library.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code QuorateWal} and its baseline {@code ForceEachAppend}, a small pair of
 * subjects.
 *
 * <ul>
 *   <li>Quorate's components: the classes with the prefix "Quorate", such as {@code QuorateSaga},
 *       {@code QuorateTcc} and {@code QuorateRaft}. {@code ThreeSteps} and {@code IdlePair} run
 *       transactions on any log.
 *   <li>Transaction baselines and their SQL: {@code AutocommitFloor}, {@code PreparedByHand},
 *       {@code DtmStatements} and {@code ReservationSql}.
 *   <li>Log baselines and their data: {@code ForceEachAppend}, {@code ForcePerFile}, {@code
 *       ZeroedFile} and {@code Payload}.
 *   <li>Gateways: {@code GatewayRequests} and {@code GatewayNeeds} measure a {@code
 *       RunningGateway}, and {@code GrpcProxy} is a baseline. {@code JsonClient}, {@code Greeter},
 *       {@code HttpGreeter} and {@code Orders} provide the traffic.
 *   <li>The etcd server: {@code EtcdRequests}.
 * </ul>
 */
@NullMarked
package io.quorate.benchmarks.subjects;

import org.jspecify.annotations.NullMarked;
