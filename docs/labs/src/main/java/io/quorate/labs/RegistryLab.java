package io.quorate.labs;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.etcd.EtcdFake;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.HeldLock;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Passes a lock from worker to worker on an etcd in memory, and pauses each holder before and after
 * it prepares a write.
 */
public final class RegistryLab {
  /** A message from a worker to the store. The program decides what {@code version} means. */
  public record Write(long version, int price) {}

  /** Both sides of the job. Each worker and the store have an instance of their own. */
  public interface Program {
    /** Runs in a worker, and returns the message to send, if any. */
    Optional<Write> prepare(HeldLock lock, int price);

    /** Runs in the store. */
    void store(Write write);

    /** Returns the stored price. */
    int price();
  }

  /** Longer than any check, so that only the fake's clock ends a lease. */
  private static final Duration TTL = Duration.ofMinutes(10);

  private final Trace trace = new Trace();
  private final Program store;

  /** The price of the latest write that a worker has prepared. */
  private int price = 100;

  private RegistryLab(Program store) {
    this.store = store;
  }

  private record Worker(String name, Program program, HeldLock lock) {}

  /** Keeps etcd's notifications from a worker, as if they waited behind its pause. */
  private static final class WithoutEvents implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      ClientCall<Q, R> call = next.newCall(method, options);
      return !"Watch".equals(method.getBareMethodName())
          ? call
          : new SimpleForwardingClientCall<>(call) {
            @Override
            public void request(int messages) {}
          };
    }
  }

  static String check(Supplier<Program> programs) {
    List<Registry> registries = new ArrayList<>();
    try (EtcdFake etcd = EtcdFake.start()) {
      RegistryLab lab = new RegistryLab(programs.get());
      try {
        lab.run(name -> {
          etcd.advance(TTL.plusMinutes(1));
          registries.add(
              Registry.connect(
                  EtcdAddress.of(ClientInterceptors.intercept(etcd.channel(), new WithoutEvents())),
                  RegistryConfig.defaults().ttl(TTL).timeout(TTL).watchTimeout(TTL)));
          return new Worker(name, programs.get(), registries.getLast().lock("prices").join());
        });
      } finally {
        registries.forEach(Registry::close);
      }
    }
    return "the store accepted each write of a current holder, and no former holder overwrote it";
  }

  private void run(Function<String, Worker> acquire) {
    Worker holder = acquire.apply("A");
    trace.add("A acquires the lock, with token " + holder.lock.token());
    for (String next : List.of("B", "C")) {
      write(holder);
      Worker paused = holder;
      Optional<Write> delayed = prepare(paused);
      trace.add(
          paused.name + " prepares another write, and pauses before sending it; its lease expires");
      holder = acquire.apply(next);
      trace.add(next + " acquires the lock, with token " + holder.lock.token());
      int current = write(holder);
      trace.add(paused.name + " resumes, and has not yet heard that it lost the lock");
      deliver(
          paused, delayed, current, paused.name + " has overwritten the price of its successor");
      deliver(
          paused,
          prepare(paused),
          current,
          paused.name + " has overwritten the price of its successor");
    }
  }

  private Optional<Write> prepare(Worker worker) {
    price = price * 7 % 101;
    return worker.program.prepare(worker.lock, price);
  }

  private int write(Worker holder) {
    Optional<Write> write = prepare(holder);
    deliver(
        holder,
        write,
        price,
        holder.name + " holds the lock, but its price " + price + " was not stored");
    return price;
  }

  private void deliver(Worker from, Optional<Write> write, int expected, String otherwise) {
    String error = "";
    try {
      write.ifPresent(store::store);
    } catch (RuntimeException e) {
      error = ", which throws " + Trace.describe(e);
    }
    trace.add(
        "%s sends %s%s; the store has %d"
            .formatted(
                from.name, write.map(Write::toString).orElse("nothing"), error, store.price()));
    trace.expect(store.price() == expected, otherwise);
    trace.requireCorrect();
  }
}
