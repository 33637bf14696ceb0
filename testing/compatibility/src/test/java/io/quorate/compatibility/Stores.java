package io.quorate.compatibility;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The stores under test, and the main class of the child JVM that writes one of them. */
final class Stores {
  /**
   * A store under test.
   *
   * @param name its expected report is the resource with this name up to the first slash
   * @param since the first release with this format; all later ones write it too
   * @param store creates it lazily, because an earlier release may lack the classes that it uses; a
   *     constructor reference would load them immediately
   */
  record Entry(String name, String since, Supplier<Store> store) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static final String FIRST = "33e62f3";
  private static final String SECOND = "8c030db5";
  private static final String THIRD = "3db5b5dc";
  private static final String FOURTH = "8bbf46f1";
  private static final String FIFTH = "3661fcea";
  private static final String SIXTH = "bcf0be03";
  private static final String EIGHTH = "369961a8";

  private Stores() {}

  static List<Entry> all() {
    List<Entry> all = new ArrayList<>();
    all.add(new Entry("wal", FIRST, () -> new WalStore()));
    for (Backend backend : Backend.values()) {
      all.add(new Entry("log/" + backend, since(FIRST, backend), () -> new LogStore(backend)));
      all.add(new Entry("saga/" + backend, since(FIRST, backend), () -> new SagaStore(backend)));
      all.add(new Entry("tcc/" + backend, since(FIRST, backend), () -> new TccStore(backend)));
      all.add(
          new Entry(
              "two-phase/" + backend, since(FIRST, backend), () -> new TwoPhaseStore(backend)));
      all.add(
          new Entry(
              "waits/" + backend, since(THIRD, backend), () -> new WaitingSagaStore(backend)));
      all.add(new Entry("choices/" + backend, FOURTH, () -> new ChoosingSagaStore(backend)));
    }
    for (Backend backend : List.of(Backend.FILE, Backend.POSTGRESQL, Backend.MYSQL)) {
      all.add(new Entry("log-identity/" + backend, FOURTH, () -> new LogIdentityStore(backend)));
    }
    for (Backend backend : List.of(Backend.H2, Backend.POSTGRESQL, Backend.MYSQL)) {
      all.add(
          new Entry("barrier/" + backend, since(FIRST, backend), () -> new BarrierStore(backend)));
      all.add(new Entry("due-times/" + backend, FIFTH, () -> new AgedSagaStore(backend)));
      all.add(
          new Entry("unfinished-work/" + backend, EIGHTH, () -> new UnfinishedWorkStore(backend)));
    }
    for (Backend backend : List.of(Backend.POSTGRESQL, Backend.MYSQL)) {
      all.add(new Entry("indexes/" + backend, FIFTH, () -> new IndexStore(backend)));
    }
    all.add(new Entry("receipts", FIFTH, () -> new ReceiptStore()));
    all.add(new Entry("settling", SIXTH, () -> new SettlingSagaStore()));
    all.add(new Entry("shortened-keys", SIXTH, () -> new ShortenedKeyStore()));
    all.add(new Entry("queued", EIGHTH, () -> new QueuedSagaStore()));
    all.add(new Entry("raft", FIRST, () -> new RaftGroupStore()));
    all.add(new Entry("raft-identity", SECOND, () -> new RaftIdentityStore()));
    all.add(new Entry("raft-durable", FOURTH, () -> new DurableGroupStore()));
    all.add(new Entry("raft-fork", FIFTH, () -> new ForkedGroupStore()));
    all.add(new Entry("raft-voters", SIXTH, () -> new RestoredVotersStore()));
    all.add(new Entry("raft-addresses", SIXTH, () -> new RaftAddressStore()));
    all.add(new Entry("etcd", SECOND, () -> new EtcdStore()));
    all.add(new Entry("etcd-lineage", THIRD, () -> new EtcdLineageStore()));
    all.add(new Entry("registry", SECOND, () -> new RegistryStore()));
    all.add(new Entry("configuration", THIRD, () -> new ConfigurationStore()));
    all.add(new Entry("spring-branch", THIRD, () -> new SpringBranchStore()));
    return all;
  }

  private static String since(String release, Backend backend) {
    return backend == Backend.MYSQL ? FOURTH : release;
  }

  /**
   * Takes the name of a store, a directory, the URLs of a PostgreSQL and a MySQL database, and free
   * ports.
   */
  public static void main(String[] arguments) {
    // A writer that hangs must not outlive its test.
    CompletableFuture.delayedExecutor(4, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(2));
    try {
      Entry entry = all().stream().filter(e -> e.name().equals(arguments[0])).findAny().get();
      int[] ports = Stream.of(arguments).skip(4).mapToInt(Integer::parseInt).toArray();
      entry
          .store()
          .get()
          .write(new Fixture(true, Path.of(arguments[1]), arguments[2], arguments[3], ports));
      Runtime.getRuntime().halt(0);
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
