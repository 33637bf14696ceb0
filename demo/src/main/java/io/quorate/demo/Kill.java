package io.quorate.demo;

import io.quorate.demo.load.Victim;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The measurements from killing and restarting one process.
 *
 * @param victim the service, or null for the gateway and etcd
 * @param process the name of the node
 * @param pid the id of the killed process
 * @param isFound whether the restarted process has registered; the gateway and etcd keep their
 *     addresses, and only need to be ready
 * @param afterAnswers the number of orders completed before the kill
 * @param inFlight the number of sagas taken over after a scripted kill of an order replica;
 *     otherwise the number of unfinished transactions
 * @param prepared the number of prepared transactions that a scripted kill left behind
 * @param recoveryTime the time from the kill until the restarted process was found
 */
record Kill(
    @Nullable Victim victim,
    String process,
    long pid,
    boolean isFound,
    int afterAnswers,
    int inFlight,
    int prepared,
    Duration recoveryTime) {}
