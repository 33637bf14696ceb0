/**
 * {@link io.quorate.saga.scripts.EveryScriptTest} and its parts. A {@code Script} makes the choices
 * of one {@code Run}, in which a {@code VirtualCoordinator} calls {@code StepCode}, whose {@code
 * Client} reaches a barrier or a provider that keeps the true {@code Ledger}.
 */
package io.quorate.saga.scripts;
