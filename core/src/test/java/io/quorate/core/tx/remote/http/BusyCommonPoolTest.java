package io.quorate.core.tx.remote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.Refs;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.parallel.Isolated;

/** The application's background jobs occupy every thread of the common pool. */
@Isolated
@Timeout(300)
@EnabledForJreRange(minVersion = 24)
class BusyCommonPoolTest {
  @Test
  void a_call_gets_its_response() throws Exception {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    var started = new CountDownLatch(threads);
    var finish = new CountDownLatch(1);
    try (RawServer server = RawServer.responding("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        var participant =
            HttpParticipant.builder(server.uri()).connectTimeout(Duration.ofMinutes(1)).build()) {
      for (int job = 0; job < threads; job++) {
        var unused =
            ForkJoinPool.commonPool()
                .submit(
                    () -> {
                      started.countDown();
                      finish.await();
                      return null;
                    });
      }
      started.await();

      assertThat(participant.call(Refs.ref(Phase.TRY), new byte[0], Duration.ofMinutes(1)))
          .isInstanceOf(Verdict.Ok.class);
    } finally {
      finish.countDown();
    }
  }
}
