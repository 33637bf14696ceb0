package com.example;

import com.example.Status.Phase;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rollouts of one namespace. Each pass makes the ConfigMap match the stored status,
 * scrapes the gateways, and stores the next status. A decision is thus durable before it takes
 * effect, and a crash at any point only repeats a pass.
 */
@GradualRetry(maxAttempts = Integer.MAX_VALUE, maxInterval = 10_000)
public final class CanaryOperator implements Reconciler<Canary>, Cleaner<Canary> {
  private static final Logger LOG = LoggerFactory.getLogger(CanaryOperator.class);
  private static final int POLL_SECONDS = 10;

  private final KubernetesClient client;

  private CanaryOperator(KubernetesClient client) {
    this.client = client;
  }

  /** Connects with the pod's service account or the current context of the kubeconfig. */
  public static void main(String[] args) throws InterruptedException {
    KubernetesClient client = new KubernetesClientBuilder().build();
    String namespace = Objects.requireNonNullElse(client.getNamespace(), "default");
    Operator operator = new Operator(config -> config.withKubernetesClient(client));
    operator.register(new CanaryOperator(client), config -> config.settingNamespace(namespace));
    operator.start();
    Thread.currentThread().join();
  }

  @Override
  public UpdateControl<Canary> reconcile(Canary cached, Context<Canary> context) {
    // The cache may lag behind the last pass, and an old status would undo a step or a rollback.
    Canary canary = client.resource(cached).get();
    if (canary == null || status(canary).phase().isFinal()) {
      return UpdateControl.noUpdate();
    }
    Status old = status(canary);
    Status next = pass(canary, old);
    canary.setStatus(next);
    client.resource(canary).updateStatus(); // Fails if the resource has changed since the read.
    if (next.phase() == old.phase()) {
      int seconds = Math.min(POLL_SECONDS, canary.getSpec().intervalSeconds());
      return UpdateControl.<Canary>noUpdate().rescheduleAfter(Duration.ofSeconds(seconds));
    }
    String name = canary.getMetadata().getName();
    LOG.info("{} canary={} percent={} why={}", next.phase(), name, next.percent(), next.message());
    return UpdateControl.<Canary>noUpdate().rescheduleAfter(Duration.ZERO);
  }

  private Status pass(Canary canary, Status status) {
    Spec spec = canary.getSpec();
    try {
      spec.validate();
      apply(canary, status);
    } catch (GatewayConfig.RouteTakenException e) {
      return Status.NEW.withMessage(String.valueOf(e.getMessage()));
    } catch (IllegalArgumentException | KubernetesClientException e) {
      return status.withMessage(String.valueOf(e.getMessage()));
    }
    Sample sample = Metrics.scrape(spec.gateways(), spec.route());
    return Decision.next(spec, status, sample, Instant.now());
  }

  /** Rolls back a rollout that is deleted before it has finished. */
  @Override
  public DeleteControl cleanup(Canary cached, Context<Canary> context) {
    Canary canary = client.resource(cached).require();
    Status status = status(canary);
    if (status.phase() != Phase.Pending && !status.phase().isFinal()) {
      apply(canary, status.enter(Phase.RollingBack, 0, "deleted"));
    }
    return DeleteControl.defaultDelete();
  }

  private void apply(Canary canary, Status status) {
    var maps = client.configMaps().inNamespace(canary.getMetadata().getNamespace());
    Spec spec = canary.getSpec();
    ConfigMap actual = maps.withName(spec.configMap()).get();
    ConfigMap desired = GatewayConfig.desired(actual, canary.getMetadata().getUid(), spec, status);
    if (!Objects.equals(actual, desired)) {
      maps.resource(desired).update(); // Fails rather than overwrite a concurrent edit.
    }
  }

  private static Status status(Canary canary) {
    return Objects.requireNonNullElse(canary.getStatus(), Status.NEW);
  }
}
