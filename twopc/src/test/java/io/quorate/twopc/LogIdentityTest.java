package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LogIdentityTest {
  @Test
  void a_coordinator_that_cannot_read_the_identity_releases_the_log(@TempDir Path directory) {
    List<String> calls = new CopyOnWriteArrayList<>();
    try (var real = FileTransactionLog.open(directory)) {
      InvocationHandler failing =
          (proxy, method, arguments) -> {
            calls.add(method.getName());
            return switch (method.getName()) {
              case "identity" -> throw new LogUnavailableException("the disk is full");
              case "unwrapped" -> proxy;
              default -> method.invoke(real, arguments);
            };
          };
      var log =
          (TransactionLog)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {TransactionLog.class}, failing);

      assertThatThrownBy(() -> TwoPhaseCoordinator.open(log, "bank"))
          .hasMessage("the disk is full");
      assertThat(calls).containsSubsequence("acquire", "identity", "release");
    }
  }
}
