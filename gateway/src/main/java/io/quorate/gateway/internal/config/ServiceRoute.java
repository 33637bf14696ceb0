package io.quorate.gateway.internal.config;

import com.google.api.HttpRule;
import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.resilience.PolicyConfig;
import java.util.List;
import java.util.Optional;

/**
 * A service and the way to it.
 *
 * @param name with its package
 * @param target as gRPC names it, such as {@code dns:///orders:8080} or {@code registry:///orders}
 * @param descriptors a file that {@code protoc --descriptor_set_out} has written, or {@code
 *     registry:///CONFIGURATION/ENTRY}, which holds one; else the servers are asked by reflection
 * @param isTranscoded false if it needs no descriptors, since its clients speak gRPC or gRPC-Web
 * @param policy for the calls to this target
 * @param next its new version, which gets some of the calls
 * @param guard which calls are made
 * @param rules in addition to those in the descriptors; the selector is the name of a method
 */
record ServiceRoute(
    String name,
    String target,
    Optional<String> descriptors,
    boolean isTranscoded,
    Optional<PolicyConfig> policy,
    Optional<UpstreamTls> tls,
    Optional<HeaderRules> headers,
    Optional<Next> next,
    GuardRules guard,
    List<HttpRule> rules,
    String place) {

  /** Where the new version is, and which calls it gets. */
  record Next(String target, Canary canary) {}
}
