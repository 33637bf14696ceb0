package io.quorate.raftsim.internal.soak.netns;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;

/** A JUnit assumption for tests that need network namespaces. */
public final class Namespaces {
  private Namespaces() {}

  /**
   * Skips the calling test unless root privileges, {@code ip}, {@code nft} and bridges are
   * available.
   */
  public static void assumeAvailable() {
    String why = "";
    try {
      NamespaceLinks.make().close();
    } catch (IOException e) {
      why = e.toString();
    }
    assumeTrue(why.isEmpty(), "no network namespaces here: " + why);
  }
}
