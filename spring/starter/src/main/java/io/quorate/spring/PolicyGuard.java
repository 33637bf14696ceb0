package io.quorate.spring;

import io.quorate.resilience.CallRefusedException;
import io.quorate.resilience.CallTimeoutException;
import io.quorate.resilience.Policy;
import io.quorate.spring.internal.client.ServiceCall;
import io.quorate.spring.internal.client.ServiceInterceptor;
import java.io.IOException;
import org.springframework.http.client.ClientHttpResponse;

/** Runs HTTP calls under {@link Policies}. */
record PolicyGuard(Policies policies) implements ServiceInterceptor.Guard {

  @Override
  public ClientHttpResponse call(
      String service, boolean isInStep, boolean isIdempotent, ServiceCall attempts)
      throws IOException {
    Policy policy = policies.forCall(service, isInStep).orElse(null);
    if (policy == null) {
      return attempts.call();
    }
    try {
      return (isIdempotent ? policy.idempotent() : policy).call(attempts);
    } catch (IOException | RuntimeException failed) {
      throw failed;
    } catch (Exception other) {
      if (other instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IOException(other);
    }
  }

  @Override
  public boolean isUnavailable(RuntimeException thrown) {
    return thrown instanceof CallRefusedException || thrown instanceof CallTimeoutException;
  }
}
