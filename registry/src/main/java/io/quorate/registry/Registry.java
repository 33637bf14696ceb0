package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import io.quorate.registry.internal.LeaseKeeper;
import io.quorate.registry.internal.Watches;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The way in: registers instances of services, and finds those of others. One for each process is
 * enough: it has one lease and one stream, however many services it registers and watches.
 *
 * <pre>{@code
 * try (Registry registry = Registry.connect(EtcdAddress.of("http://127.0.0.1:2379"))) {
 *   registry.register(Instance.of("orders", "10.0.0.7").port("grpc", 8443));
 *   ServiceView payments = registry.view("payments");
 * }
 * }</pre>
 *
 * <p>etcd need not be there: what was asked for happens when it can be reached.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; only {@link #close} waits for etcd.
 */
public final class Registry implements AutoCloseable {
  private static final long CLOSE_SECONDS = 5;

  /** The version of the keys' format. */
  private static final String FORMAT = "/v1/";

  /**
   * What a registry runs on.
   *
   * @param executor calls listeners
   * @param ids random positive numbers
   */
  record Surroundings(
      Timers timers, Ticker ticker, InstantSource clock, Executor executor, RandomIds ids) {}

  /** Random positive numbers. */
  interface RandomIds {
    long next();
  }

  private final RegistryConfig config;
  private final List<URI> members;
  private final Surroundings runtime;
  private final Runnable afterwards;
  private final EventLoop loop;
  private final EtcdClient client;
  private final Results results;
  private final Watches watches;
  private final LeaseKeeper lease;
  private final RegistryMetrics metrics;
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private final List<WaitQueue> places = new ArrayList<>();
  private final SharedViews views;
  private final Set<ConfigView<?>> configurations = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  Registry(
      RegistryConfig config,
      List<URI> members,
      List<Channel> channels,
      EtcdClient.@Nullable User user,
      Surroundings runtime,
      Runnable afterwards) {
    this.config = config;
    this.members = members;
    this.runtime = runtime;
    this.afterwards = afterwards;
    loop = new EventLoop(runtime.timers, runtime.ticker, runtime.ids.next());
    results = new Results(loop, runtime.executor);
    metrics =
        new RegistryMetrics(
            Objects.requireNonNullElse(config.telemetry(), OpenTelemetry.noop()),
            runtime.ticker,
            registrations);
    client = new EtcdClient(loop, channels, members, user, config.timeout(), metrics);
    watches = new Watches(loop, client, config.silence());
    views = new SharedViews(loop, config, runtime, metrics);
    lease =
        new LeaseKeeper(
            loop, client, config.ttl(), config.spread(), runtime.ids::next, new LeaseListener());
  }

  private final class LeaseListener implements LeaseKeeper.Listener {
    @Override
    public void granted() {
      registrations.forEach(each -> each.publication().publish());
      List.copyOf(places).forEach(WaitQueue::leaseReplaced);
    }

    @Override
    public void recovered() {
      registrations.forEach(each -> each.publication().restore());
    }
  }

  /** Connects with the defaults. */
  public static Registry connect(EtcdAddress etcd) {
    return connect(etcd, RegistryConfig.defaults());
  }

  /** Connects. */
  public static Registry connect(EtcdAddress etcd, RegistryConfig config) {
    requireNonNull(config, "config");
    Timers timers = Timers.system("quorate-registry");
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    List<ManagedChannel> own = etcd.connect();
    SecureRandom random = new SecureRandom();
    return new Registry(
        config,
        etcd.members(),
        own.isEmpty() ? etcd.channels() : List.copyOf(own),
        etcd.user().isEmpty() ? null : new EtcdClient.User(etcd.user(), etcd.password()),
        new Surroundings(
            timers,
            Ticker.system(),
            InstantSource.system(),
            threads,
            () -> random.nextLong(1, Long.MAX_VALUE)),
        () -> {
          own.forEach(ManagedChannel::shutdownNow);
          timers.close();
          threads.shutdown();
        });
  }

  /** Its settings. */
  public RegistryConfig config() {
    return config;
  }

  /** All calls begin here. */
  private ByteString prefix(String kind, String name) {
    requireOpen();
    return ByteString.copyFromUtf8(config.namespace() + FORMAT + kind + "/" + name + "/");
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("registry: closed");
    }
  }

  /** The names of all services that have instances. */
  public CompletableFuture<SortedSet<String>> services() {
    requireOpen();
    String prefix = config.namespace() + FORMAT + "services/";
    ByteString from = ByteString.copyFromUtf8(prefix);
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(KeyMirror.afterPrefix(from))
            .setKeysOnly(true)
            .build();
    return results
        .ask(() -> client.call(KVGrpc.getRangeMethod(), request))
        .thenApply(
            found -> {
              SortedSet<String> names = new TreeSet<>();
              found.getKvsList().stream()
                  .map(each -> each.getKey().toStringUtf8())
                  .filter(key -> !key.endsWith(DrainMarker.SUFFIX))
                  .forEach(key -> names.add(key.substring(prefix.length()).split("/", 2)[0]));
              return names;
            });
  }

  /**
   * Orders that an instance gets no new calls, whatever it says itself. The order stays in force
   * until {@link #undrain}, also when the instance is restarted under the same id.
   *
   * @return fails with a {@link NoSuchElementException} if there is no such instance
   */
  public CompletableFuture<Void> drain(String service, String id) {
    ByteString order = order(service, id);
    ByteString instance = order.substring(0, order.size() - DrainMarker.SUFFIX.length());
    TxnRequest.Builder request = TxnRequest.newBuilder().addCompare(Conditions.exists(instance));
    request
        .addSuccessBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(order)
                .setValue(new DrainMarker(Instance.Status.DRAINING.name()).write()));
    return results
        .ask(() -> client.call(KVGrpc.getTxnMethod(), request.build()))
        .thenAccept(
            done -> {
              if (!done.getSucceeded()) {
                throw new NoSuchElementException(
                    "instance: '%s' (expected: one that %s has)".formatted(id, service));
              }
            });
  }

  /** Ends the order of {@link #drain}. */
  public CompletableFuture<Void> undrain(String service, String id) {
    DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(order(service, id)).build();
    return results
        .ask(() -> client.call(KVGrpc.getDeleteRangeMethod(), request))
        .thenAccept(done -> {});
  }

  private ByteString order(String service, String id) {
    String checked = Instance.of(service, id).id();
    return prefix("services", service)
        .concat(ByteString.copyFromUtf8(checked + DrainMarker.SUFFIX));
  }

  /**
   * An instance on this machine, at the address by which it reaches etcd, or at the one of its
   * first network interface; never at the loopback interface.
   *
   * @throws IllegalStateException if there is no such address
   */
  public Instance instance(String service) {
    return Instance.of(service, HostAddress.detect(members));
  }

  /** Makes an instance visible to others, from now until the registration is closed. */
  public Registration register(Instance instance) {
    ByteString key =
        prefix("services", instance.service()).concat(ByteString.copyFromUtf8(instance.id()));
    String owner = Long.toHexString(runtime.ids.next());
    Registration registration =
        new Registration(
            instance,
            loop,
            runtime.executor,
            events ->
                new Publication(
                    loop,
                    client,
                    watches,
                    lease,
                    key,
                    owner,
                    instance,
                    event -> {
                      metrics.happened(event);
                      events.accept(event);
                    }),
            registrations::remove);
    loop.execute(
        () -> {
          if (isClosed) {
            var unused = registration.stop();
            return;
          }
          registrations.add(registration);
          registration.publication().publish();
        });
    return registration;
  }

  /**
   * Follows the instances of a service.
   *
   * @param service as in {@link Instance}
   */
  public ServiceView view(String service) {
    ByteString prefix = prefix("services", Instance.requireName(service));
    return views.open(service, prefix, mirrors(prefix));
  }

  private Function<KeyMirror.Listener, KeyMirror> mirrors(ByteString prefix) {
    return listener -> new KeyMirror(loop, client, watches, prefix, config.checkEvery(), listener);
  }

  /**
   * Follows a configuration.
   *
   * @param name letters, digits and {@code . _ -}, at most 200
   * @param reader makes one value of its entries
   */
  public <T> ConfigView<T> config(String name, ConfigReader<T> reader) {
    ByteString prefix = prefix("config", Instance.requireName(name));
    ConfigView<T> view =
        new ConfigView<>(
            loop,
            runtime.executor,
            name,
            prefix.size(),
            reader,
            mirrors(prefix),
            configurations::remove);
    configurations.add(view);
    loop.execute(
        () -> {
          if (isClosed) {
            view.close();
          } else {
            view.begin();
          }
        });
    return view;
  }

  /** For changing a configuration. */
  public Configuration configuration(String name) {
    return new Configuration(
        name,
        metrics,
        results,
        client,
        runtime.clock,
        prefix("config", Instance.requireName(name)),
        prefix("config-versions", name));
  }

  /**
   * Becomes a candidate.
   *
   * @param election letters, digits and {@code . _ -}, at most 200
   * @param value what others are to know of the leader, such as its address
   * @return completes when this process leads, until the lock is closed or lost; cancelling it
   *     withdraws the candidate
   */
  public CompletableFuture<HeldLock> campaign(String election, String value) {
    return metrics.traced(
        "campaign", election, () -> enter("elections", election, ByteString.copyFromUtf8(value)));
  }

  /** Follows who leads an election. */
  public ElectionView election(String name) {
    ByteString prefix = prefix("elections", Instance.requireName(name));
    ElectionView view = new ElectionView(loop, runtime.executor, mirrors(prefix));
    loop.execute(view::begin);
    return view;
  }

  /**
   * Waits for a lock.
   *
   * @param name letters, digits and {@code . _ -}, at most 200
   * @param atMost how long to wait
   * @return empty if it was not free in time
   */
  public Optional<HeldLock> lock(String name, Duration atMost) throws InterruptedException {
    CompletableFuture<HeldLock> lock = lock(name);
    try {
      return Optional.of(
          lock.get(Math.max(0, TimeUnit.NANOSECONDS.convert(atMost)), TimeUnit.NANOSECONDS));
    } catch (TimeoutException late) {
      // It may have become ours in this moment.
      return lock.cancel(false) ? Optional.empty() : Optional.of(lock.join());
    } catch (InterruptedException interrupted) {
      if (!lock.cancel(false)) {
        lock.join().close();
      }
      throw interrupted;
    } catch (ExecutionException failed) {
      throw new IllegalStateException("lock: " + name, failed.getCause());
    }
  }

  /**
   * Waits for a lock without a thread.
   *
   * @return completes when the lock is held; cancelling it gives the place in the queue up
   */
  public CompletableFuture<HeldLock> lock(String name) {
    return metrics.traced("lock", name, () -> enter("locks", name, ByteString.EMPTY));
  }

  private CompletableFuture<HeldLock> enter(String kind, String name, ByteString value) {
    ByteString prefix = prefix(kind, Instance.requireName(name));
    WaitQueue place =
        new WaitQueue(
            loop,
            client,
            watches,
            lease,
            prefix,
            KeyMirror.afterPrefix(prefix),
            Long.toHexString(runtime.ids.next()),
            value);
    metrics.entered(place);
    CompletableFuture<HeldLock> held = new CompletableFuture<>();
    Runnable leave =
        () ->
            loop.execute(
                () -> {
                  places.remove(place);
                  place.leave();
                });
    CompletableFuture<?> unused =
        place
            .owned()
            .whenComplete(
                (token, closed) ->
                    results.tell(
                        () -> {
                          if (closed != null) {
                            held.completeExceptionally(closed);
                          } else if (!held.complete(
                              new HeldLock(results, client, place, token, leave))) {
                            leave.run();
                          }
                        }))
            .handle((token, closed) -> null);
    unused =
        held.handle(
            (lock, failed) -> {
              if (failed != null) {
                leave.run();
              }
              return null;
            });
    loop.execute(
        () -> {
          if (isClosed) {
            place.leave();
            return;
          }
          places.add(place);
          place.enter();
        });
    return held;
  }

  /**
   * Removes all instances of this process, releases its locks, and ends all views: they keep what
   * they have. Waits 5 s for etcd at most.
   */
  @Override
  public void close() {
    isClosed = true;
    CompletableFuture<Void> closed = new CompletableFuture<>();
    loop.execute(
        () -> {
          CompletableFuture<?>[] ends =
              registrations.stream().map(Registration::stop).toArray(CompletableFuture[]::new);
          registrations.clear();
          List.copyOf(places).forEach(WaitQueue::leave);
          places.clear();
          var unused =
              CompletableFuture.allOf(ends)
                  .thenCompose(done -> lease.close())
                  .whenComplete(
                      (done, failed) -> {
                        watches.close();
                        client.close();
                        views.close();
                        configurations.forEach(ConfigView::close);
                        metrics.close();
                        loop.close();
                        closed.complete(null);
                      });
        });
    var unused =
        closed.completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS).thenRun(afterwards).join();
  }
}
