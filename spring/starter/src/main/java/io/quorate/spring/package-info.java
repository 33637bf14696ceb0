/**
 * The Spring Boot starter. An application declares {@link io.quorate.saga.SagaDefinition} beans,
 * starts them through {@link io.quorate.spring.Sagas}, and marks the methods of its participants
 * with {@link io.quorate.spring.Branch}. Tests use {@link io.quorate.spring.AutoConfigureSagas}.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code CoordinatorAutoConfiguration}; like each auto-configuration, it connects one
 * concern to the libraries.
 *
 * <ul>
 *   <li>Properties and setup errors: {@code QuorateAutoConfiguration}, {@code QuorateProperties},
 *       {@code StrictBinding} and {@code SetupFailureAnalyzer}.
 *   <li>Coordinators: {@code CoordinatorLifecycle}, {@code SagaDefinitions}, {@code
 *       TransactionalSagas}, {@code LogDataSource} and {@code TccCallers}.
 *   <li>Participants: {@code BranchAutoConfiguration} and {@code RefuseOn}.
 *   <li>HTTP clients: {@code ClientAutoConfiguration}, {@code ReceiptChoice} and {@code SideCalls}.
 *   <li>Resilience: {@code ResilienceAutoConfiguration}, {@code Policies}, {@code RateLimits},
 *       {@code PolicyGuard} and {@code PropertyRefresh}.
 *   <li>Operations: {@code OperationsAutoConfiguration}, the "Endpoint" classes and {@code
 *       ConsoleHandler}.
 *   <li>Metrics and tracing: {@code MicrometerTelemetry}, {@code TxMeters}, {@code TxObservations}
 *       and {@code InventoryGauge}.
 *   <li>Test support: {@code TestSagasConfiguration}, {@code InMemorySagas}, {@code SagaTester} and
 *       {@code SagaCrashPoints}.
 * </ul>
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
