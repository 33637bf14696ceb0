package io.quorate.registry.spring;

import io.quorate.registry.Instance;
import io.quorate.registry.Registration;
import io.quorate.registry.RegistrationEvent;
import io.quorate.registry.Registry;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Ssl;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.context.support.RequestHandledEvent;

/**
 * Registers the application's web server, and drains its clients before it shuts down.
 *
 * <pre>
 * web server listens      STARTING
 * application is ready    SERVING
 * application is closed   DRAINING; waits for clients to move away while all beans still run
 * web server has stopped  the registration is closed
 * </pre>
 *
 * <p>Its phase is the last to start and the first to stop, also if the context is stopped and not
 * closed.
 */
final class ServerRegistration implements SmartLifecycle, AutoCloseable {
  private final Registry registry;
  private final RegistryProperties properties;
  private final ApplicationContext context;
  private final ApplicationAvailability availability;
  private final ClientDrain drain;
  private volatile @Nullable Registration registration;
  private volatile @Nullable RegistrationEvent lastEvent;

  /** Whether the instance has ever been published as serving. */
  private volatile boolean wasServing;

  private volatile boolean isRunning;

  ServerRegistration(
      Registry registry,
      RegistryProperties properties,
      ApplicationContext context,
      ApplicationAvailability availability,
      ClientDrain drain) {
    this.registry = registry;
    this.properties = properties;
    this.context = context;
    this.availability = availability;
    this.drain = drain;
  }

  private void register(int port) {
    close(); // A context that was stopped may have been started again, on another port.
    lastEvent = null;
    boolean isReady = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
    wasServing = isReady;
    Registration next =
        registry.register(
            instance(port).status(isReady ? Instance.Status.SERVING : Instance.Status.STARTING));
    next.onEvent(event -> lastEvent = event);
    registration = next;
  }

  private Instance instance(int port) {
    String service = properties.service();
    if (service == null) {
      service = context.getEnvironment().getProperty("spring.application.name", "");
    }
    if (service.isEmpty()) {
      throw new IllegalArgumentException(
          "quorate.registry.service: none (expected: a name here or in spring.application.name)");
    }
    String host = properties.host();
    Instance instance = host == null ? registry.instance(service) : Instance.of(service, host);
    String zone = registry.config().zone();
    Ssl ssl = Binder.get(context.getEnvironment()).bind("server.ssl", Ssl.class).orElse(null);
    instance =
        instance
            .port(Ssl.isEnabled(ssl) ? "https" : "http", port)
            .zone(zone == null ? "" : zone)
            .weight(properties.weight());
    for (var each : properties.metadata().entrySet()) {
      instance = instance.metadata(each.getKey(), each.getValue());
    }
    return instance;
  }

  @EventListener
  void changed(AvailabilityChangeEvent<ReadinessState> event) {
    if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      wasServing = true;
      setStatus(Instance.Status.SERVING);
    } else if (wasServing) {
      setStatus(Instance.Status.DRAINING);
    }
  }

  private void setStatus(Instance.Status status) {
    Registration present = registration;
    if (present != null) {
      present.update(instance -> instance.status(status));
    }
  }

  /** Spring MVC publishes an event for each completed request. */
  @EventListener
  void onRequestHandled(RequestHandledEvent event) {
    drain.called();
  }

  /**
   * Drains clients before any other bean stops, since their requests may still need those beans.
   */
  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void closing(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context) && isRunning) {
      stop();
    }
  }

  /**
   * Runs after the web server has started. Spring Boot 3 and 4 announce the port with different
   * event classes, but both publish it as a property; a mock or an external container has none.
   */
  @Override
  public void start() {
    int port = context.getEnvironment().getProperty("local.server.port", Integer.class, 0);
    if (port > 0) {
      register(port);
    }
    isRunning = true;
  }

  @Override
  public void stop() {
    isRunning = false;
    Registration present = registration;
    setStatus(Instance.Status.DRAINING);
    if (wasServing && present != null && present.published().isDone()) {
      drain.await();
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  /** Describes the state of the registration for the health endpoint. */
  String state() {
    Registration present = registration;
    return switch (lastEvent) {
      case null ->
          present == null
              ? "the web server does not listen"
              : present.published().isDone() ? "published" : "waits for etcd";
      case RegistrationEvent.Published published -> "published";
      case RegistrationEvent.Lost lost -> "lost: " + lost.why();
      case RegistrationEvent.Replaced replaced -> "replaced by " + replaced.by();
    };
  }

  /** Runs after the web server has stopped. */
  @Override
  public void close() {
    Registration present = registration;
    if (present != null) {
      registration = null;
      present.close();
    }
  }
}
