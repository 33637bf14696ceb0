package io.quorate.spring;

import io.quorate.spring.internal.SetupException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/** Applies changed properties after the registry or Spring Cloud has reported a change. */
record PropertyRefresh(String prefix, Runnable refresh) implements SmartApplicationListener {
  private static final Logger LOG = LoggerFactory.getLogger(PropertyRefresh.class);

  /**
   * The events that trigger a refresh. They are matched by name, because both libraries are
   * optional.
   */
  private static final Set<String> EVENTS =
      Set.of(
          "io.quorate.registry.spring.ConfigurationChangedEvent",
          "org.springframework.cloud.context.environment.EnvironmentChangeEvent");

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return EVENTS.contains(type.getName());
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    try {
      refresh.run();
    } catch (RuntimeException invalid) {
      LOG.warn(
          "changed properties rejected prefix={} cause={}",
          prefix,
          invalid instanceof SetupException || invalid.getCause() == null
              ? invalid.getMessage()
              : invalid.getMessage() + ": " + invalid.getCause().getMessage());
    }
  }
}
