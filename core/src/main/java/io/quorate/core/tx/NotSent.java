package io.quorate.core.tx;

/**
 * Marks an exception that rejects a call before it is sent, as an open circuit breaker or a
 * concurrency limit does. A step or participant that throws it, directly or as a cause, has had no
 * effect: the call is repeated without using up an attempt.
 *
 * @see Verdict.Unknown#notSent
 */
public interface NotSent {}
