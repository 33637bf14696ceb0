package cards;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Runs the mock provider for a shop on this machine, and prints the arguments to start that shop
 * with. The optional argument is the shop's port. It needs only the JDK and the test classes.
 */
final class MockProviderMain {
  private static final int SHOP_PORT_DEFAULT = 8080;

  private MockProviderMain() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    var webhooks =
        new MockWebhooks(args.length == 0 ? SHOP_PORT_DEFAULT : Integer.parseInt(args[0]));
    try (var provider = new MockProvider()) {
      provider.reset(InstantSource.system(), new MockLedger(webhooks));
      System.out.printf(
          "--provider.url=%s --provider.api-key=%s --provider.webhook-secret=%s%n",
          provider.url(), MockProvider.API_KEY, MockWebhooks.SECRET);
      while (true) {
        Thread.sleep(Duration.ofSeconds(1));
        try {
          webhooks.deliverPending();
        } catch (IllegalStateException unreachable) {
          System.err.println("webhook not delivered, retrying: " + unreachable.getCause());
        }
      }
    }
  }
}
