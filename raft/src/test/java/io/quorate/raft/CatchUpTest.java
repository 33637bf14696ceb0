package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Message;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.transport.Transport;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures what a leader sends to a follower whose entries are partly evicted from its cache. */
@Tag("extended")
@Timeout(300)
final class CatchUpTest {
  private final AtomicLong sentBytes = new AtomicLong();

  private Transport counting(Transport real) {
    return (Transport)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("send")
                  && arguments[1].equals(3L)
                  && arguments[2] instanceof Message.Append append) {
                append.batches().forEach(batch -> sentBytes.addAndGet(batch.sizeBytes()));
              }
              return method.invoke(real, arguments);
            });
  }

  @Test
  void a_follower_that_is_behind_receives_each_entry_about_once(@TempDir Path files) {
    try (Group group =
        new Group(
            files,
            Membership.NONE,
            config -> Group.steady(config).snapshotBytes(1L << 40),
            server -> server.transferTimeout(Duration.ZERO))) {
      group.transports = this::counting;
      group.start(1, Membership.of(1)).campaign();
      group.start(3);
      group.change(new MembershipChange.AddLearner(3));
      for (int round = 1; round <= 5; round++) {
        get(group.node(3).read(() -> 0));
        group.stop(3);
        for (int i = 0; i < 320; i++) {
          get(group.node(1).propose(new byte[64 << 10]));
        }
        sentBytes.set(0);

        get(group.start(3).read(() -> 0));

        System.out.printf("round %d: %d KiB sent%n", round, sentBytes.get() >> 10);
        assertThat(sentBytes.get()).isBetween(20L << 20, 24L << 20);
      }
    }
  }
}
