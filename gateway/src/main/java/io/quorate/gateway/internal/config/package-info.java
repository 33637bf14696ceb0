/**
 * File-based configuration and hot reload.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code FileGateway}, then read {@code GatewayFile}, which parses the YAML file, and
 * {@code LiveRoutes}, which builds the routes from it.
 *
 * <ul>
 *   <li>Parsing: {@code TextFile}, {@code YamlValue}, and a "Fields" class for each part of the
 *       file, such as {@code EdgeFields} and {@code ServiceFields}.
 *   <li>Parsed settings: {@code ServiceRoute}, {@code MethodRule}, {@code UpstreamTls} and {@code
 *       RegistryAccess}.
 *   <li>Service descriptors: {@code Descriptors} loads them through {@code StoredDescriptors} or
 *       {@code ReflectionLookups}, and {@code DescriptorCache} shares their files.
 *   <li>Upstreams: {@code Upstreams} owns the gRPC channels, with {@code LoopChannels} and {@code
 *       AddressList}. {@code RegistryViews} follows the registry.
 *   <li>Health and metrics: {@code Readiness} and {@code TargetMeters}.
 * </ul>
 */
@NullMarked
package io.quorate.gateway.internal.config;

import org.jspecify.annotations.NullMarked;
