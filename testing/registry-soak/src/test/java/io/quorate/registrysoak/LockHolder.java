package io.quorate.registrysoak;

import io.quorate.registry.EtcdAddress;
import io.quorate.registry.HeldLock;
import io.quorate.registry.LockLostException;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** A process that holds a lock, and tries to write under it whenever it is asked. */
final class LockHolder {
  static final String LOCK = "jobs";
  static final RegistryConfig CONFIG = RegistryConfig.defaults().ttl(Duration.ofSeconds(20));

  private LockHolder() {}

  public static void main(String[] arguments) throws Exception {
    Registry registry = Registry.connect(EtcdAddress.of(arguments[0]), CONFIG);
    HeldLock lock = registry.lock(LOCK).join();
    Worker.serve(() -> {
      // Check first: isHeld() must detect the loss without the help of a rejected write.
      long isHeld = lock.isHeld() ? 1 : 0;
      return Map.of("held", isHeld, "written", write(lock), "token", lock.token());
    });
  }

  private static long write(HeldLock lock) {
    try {
      var unused = lock.put("state", new byte[1]).join();
      return 1;
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof LockLostException) {
        return 0;
      }
      throw failed;
    }
  }
}
