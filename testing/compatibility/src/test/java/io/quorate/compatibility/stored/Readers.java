package io.quorate.compatibility.stored;

import io.quorate.testsupport.Await;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The constants and functions that the readers share. */
public final class Readers {
  /** A retention or lifetime that keeps data however late it is read. */
  public static final Duration FOREVER = Duration.ofDays(36_500);

  /** Only guards against a hang. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Readers() {}

  /** Waits for a condition. It polls slowly, because many conditions open a connection. */
  public static void waitUntil(String description, Callable<Boolean> condition) {
    Await.await(description).pollInterval(Duration.ofMillis(50)).until(condition);
  }

  /** Waits for a result. */
  public static <T> T get(Future<T> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Describes bytes by their number and the beginning of their SHA-256 hash. */
  public static String digest(byte[] bytes) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
      return bytes.length + " bytes " + HexFormat.of().formatHex(hash, 0, 8);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
