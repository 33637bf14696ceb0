package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.Database;
import io.quorate.benchmarks.run.PostgresServer;
import io.quorate.benchmarks.run.SubjectSpec;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Where one transfer takes place: two databases, and the wire that leads to them. */
final class Stage implements AutoCloseable {
  private static final Duration SETTLE_MAX = Duration.ofSeconds(45);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

  private final SubjectSpec subject;
  private final Application application;
  private final PostgresServer server;
  private final Place place;
  private final List<TransferProcess> opened = new ArrayList<>();

  /** Starts the application, for the first time or again. */
  @FunctionalInterface
  interface Application {
    TransferProcess start(Place place) throws IOException, InterruptedException;
  }

  /**
   * The databases.
   *
   * @param wire leads to the one that something happens to
   * @param seenFirst the first as the application sees it
   * @param seenSecond the second one's address as the application sees it
   */
  record Place(FaultProxy wire, Database seenFirst, String seenSecond, Bank first, Bank second) {}

  Stage(SubjectSpec subject, Application application, PostgresServer server, Place place) {
    this.subject = subject;
    this.application = application;
    this.server = server;
    this.place = place;
  }

  FaultProxy wire() {
    return place.wire;
  }

  /** The port of the server whose databases count in the end. */
  int replicaPort() {
    return URI.create(place.first.url().substring("jdbc:".length())).getPort();
  }

  PostgresServer server() {
    return server;
  }

  /** Starts the application. */
  TransferProcess open() throws IOException, InterruptedException {
    TransferProcess process = application.start(place);
    opened.add(process);
    return process;
  }

  /** Starts it on what the one before has left, and gives it time for recovery. */
  void openAgain() throws IOException, InterruptedException, SQLException {
    TransferProcess unused = open();
    settle();
  }

  /** Waits until nothing is prepared, for as long as recovery may take. */
  void settle() throws SQLException {
    long until = System.nanoTime() + SETTLE_MAX.toNanos();
    while (place.first.read().prepared() + place.second.read().prepared() > 0
        && System.nanoTime() < until) {
      LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
  }

  Finding finding(Trap trap, Optional<String> told) throws SQLException {
    return Finding.of(subject.name(), trap, told, place.first.read(), place.second.read());
  }

  @Override
  public void close() {
    opened.forEach(TransferProcess::close);
  }
}
