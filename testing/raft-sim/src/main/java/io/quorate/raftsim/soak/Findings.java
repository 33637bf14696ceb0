package io.quorate.raftsim.soak;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Collects errors that were found, up to a limit. Thread-safe. */
final class Findings {
  private static final int KEPT_MAX = 100;

  private final CopyOnWriteArrayList<String> found = new CopyOnWriteArrayList<>();
  private final Consumer<String> output;

  Findings(Consumer<String> output) {
    this.output = output;
  }

  void add(String what) {
    if (found.size() < KEPT_MAX && found.addIfAbsent(what)) {
      output.accept("WRONG: " + what);
    }
  }

  List<String> all() {
    return List.copyOf(found);
  }
}
