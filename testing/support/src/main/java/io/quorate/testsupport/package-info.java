/**
 * Support for the tests of all modules. {@link io.quorate.testsupport.Await} waits for a condition,
 * {@link io.quorate.testsupport.ClientModel} describes the clients of a step, and {@link
 * io.quorate.testsupport.Repeat} runs test classes many times for {@code .ci/flaky}.
 */
@NullMarked
package io.quorate.testsupport;

import org.jspecify.annotations.NullMarked;
