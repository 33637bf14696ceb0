package io.quorate.raftsim.soak.netns;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;

/** Whether this machine can do what tests of namespaces need. */
public final class Namespaces {
  private Namespaces() {}

  /**
   * Skips the test that asks where there is no root, no {@code ip}, no {@code nft} or no bridge.
   */
  public static void assumeThatTheyCanBeMade() {
    String why = "";
    try {
      NamespaceLinks.make().close();
    } catch (IOException e) {
      why = e.toString();
    }
    assumeTrue(why.isEmpty(), "no network namespaces here: " + why);
  }
}
