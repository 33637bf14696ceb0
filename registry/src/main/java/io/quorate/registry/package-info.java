/**
 * Service discovery, dynamic configuration, distributed locks and leader election on etcd.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@link io.quorate.registry.Registry}, the entry point, and its {@code
 * RegistryConfig}.
 *
 * <ul>
 *   <li>Registration: a server registers an {@link io.quorate.registry.Instance} and gets a {@code
 *       Registration}, backed by {@code Publication} and {@code HealthCheck}.
 *   <li>Discovery: a client reads instances from a {@link io.quorate.registry.ServiceView}, and
 *       {@link io.quorate.registry.Freshness} reports how current they are. {@code SharedView} and
 *       {@code LossGuard} maintain the local copy.
 *   <li>Stored instances: {@code ServiceLayout}, {@code StoredInstance}, {@code EndpointValue} and
 *       {@code DrainMarker}.
 *   <li>Dynamic configuration: {@code Configuration}, {@code ConfigView}, {@code ConfigHistory},
 *       {@code StoredEntries} and {@code YamlEntries}.
 *   <li>Locks and elections: {@code HeldLock}, {@code ElectionView}, {@code Locks}, {@code
 *       WaitQueue} and {@code FencedWrites}.
 *   <li>Connecting to etcd: {@code EtcdAddress}, {@code JetcdAddress}, {@code MemberUrl} and {@code
 *       KeyNamespace}.
 *   <li>Disk caches for outages: {@code CacheFile}, {@code SavedInstances} and {@code SavedConfig}.
 *   <li>Shared support: {@code Listeners}, {@code Results}, {@code WriteOrder} and {@code
 *       RegistryMetrics}.
 * </ul>
 */
@NullMarked
package io.quorate.registry;

import org.jspecify.annotations.NullMarked;
