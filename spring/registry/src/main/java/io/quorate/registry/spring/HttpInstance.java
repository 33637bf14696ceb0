package io.quorate.registry.spring;

import io.quorate.registry.Instance;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Adapts an {@link Instance} to Spring Cloud's {@link ServiceInstance}.
 *
 * @param scheme {@code http} or {@code https}, which is also the name of the port to use
 */
record HttpInstance(Instance instance, String scheme) implements ServiceInstance {
  @Override
  public String getInstanceId() {
    return instance.id();
  }

  @Override
  public String getServiceId() {
    return instance.service();
  }

  /** An IPv6 address has brackets, as in a URL. */
  @Override
  public String getHost() {
    String host = instance.host();
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  @Override
  public int getPort() {
    return instance.ports().getOrDefault(scheme, 0);
  }

  @Override
  public boolean isSecure() {
    return scheme.equals("https");
  }

  @Override
  public String getScheme() {
    return scheme;
  }

  @Override
  public URI getUri() {
    return URI.create(scheme + "://" + getHost() + ":" + getPort());
  }

  /**
   * Returns the metadata plus the zone and weight, which Spring Cloud's load balancers read from
   * it.
   */
  @Override
  public Map<String, String> getMetadata() {
    Map<String, String> all = new HashMap<>(instance.metadata());
    if (!instance.zone().isEmpty()) {
      all.putIfAbsent("zone", instance.zone());
    }
    all.putIfAbsent("weight", Integer.toString(instance.weight()));
    return all;
  }
}
