package io.quorate.spring.internal.client;

import java.util.Set;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The HTTP clients that can take part in steps. */
public enum ClientKind {
  REST_CLIENT,
  REST_TEMPLATE,
  WEB_CLIENT,
  FEIGN;

  /** Returns whether {@code quorate.clients} lets the starter adapt this kind. */
  public boolean isEnabled(Environment environment) {
    Binder binder = Binder.get(environment);
    return binder.bind("quorate.clients.enabled", Boolean.class).orElseGet(() -> true)
        && !binder
            .bind("quorate.clients.exclude", Bindable.setOf(ClientKind.class))
            .orElseGet(Set::of)
            .contains(this);
  }
}
