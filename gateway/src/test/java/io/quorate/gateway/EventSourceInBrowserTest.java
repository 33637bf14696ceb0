package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.gateway.shop.Item;
import io.quorate.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Chromium runs the {@code EventSource} handler that the chapter prints. */
@Timeout(300)
@Tag("integration")
class EventSourceInBrowserTest {
  /**
   * Reports the handler's callbacks, and the state in which it leaves the source after each event
   * {@code end} or {@code error}. A closed source without a timer can make no further request.
   */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String PAGE =
      """
      <!doctype html><script type=module>
      let sent = Promise.resolve();
      const report = body => sent = sent.then(() => fetch('/report', {method: 'POST', body}));

      let timers = 0;
      const setTimeout = (task, delay) => {
        timers++;
        window.setTimeout(() => { timers--; task(); }, delay);
      };
      class EventSource extends window.EventSource {
        observe() {
          const state = () =>
              this.readyState !== EventSource.CLOSED ? 'open' : timers ? 'waiting' : 'stopped';
          this.addEventListener('end', () => report('end: ' + state()));
          this.addEventListener('error', () => report('error: ' + state()));
        }
        constructor(url) {
          super(url);
          queueMicrotask(() => this.observe()); // After the handler has added its listeners.
        }
      }
      %s
      watch('/v1/items:watch', item => report(item.name), status => report('code ' + status.code));
      </script>
      """;

  private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();
  private HttpServer pages;
  private ScriptedShop shop;
  private ChildProcess browser;

  @BeforeEach
  void start(@TempDir Path files) throws IOException {
    String handler =
        Files.readString(Path.of("README.md"), UTF_8).split("```js\n", 2)[1].split("```", 2)[0];
    pages = StreamsInBrowserTest.pages(PAGE.formatted(handler), reports);
    shop = new ScriptedShop(files);
    Gateway gateway =
        shop.serve(
            "routes: [{name: pages, to: 'http://127.0.0.1:%d'}]"
                .formatted(pages.getAddress().getPort()),
            "");
    browser =
        InstalledClientsTest.browser(
            files.resolve("profile"), "http://127.0.0.1:" + gateway.address().getPort());
  }

  @AfterEach
  void stop() {
    browser.close();
    shop.close();
    pages.stop(0);
  }

  /** Sends the first message of the next stream, and waits until the page has received it. */
  private ScriptedShop.Call begin() throws InterruptedException {
    ScriptedShop.Call call = shop.next();
    call.server().sendHeaders(new Metadata());
    call.server().sendMessage(Item.newBuilder().setName("coffee").build());
    assertThat(reports.take()).isEqualTo("coffee");
    return call;
  }

  private String nextReportOtherThan(String... skipped) throws InterruptedException {
    String report = reports.take();
    while (List.of(skipped).contains(report)) {
      report = reports.take();
    }
    return report;
  }

  @Test
  void the_handler_reconnects_after_an_outage_and_stops_when_the_stream_completes()
      throws Exception {
    int port = shop.port();
    begin();
    shop.stop();
    assertThat(nextReportOtherThan("error: open")).isEqualTo("error: waiting");

    shop.restart(port);
    shop.next().respond();
    assertThat(nextReportOtherThan("error: waiting", "error: open")).isEqualTo("tea");
    assertThat(reports.take()).isEqualTo("end: stopped");
  }

  @Test
  void the_handler_reports_a_failed_stream_and_does_not_request_it_again() throws Exception {
    begin().server().close(Status.FAILED_PRECONDITION, new Metadata());
    assertThat(reports.take()).isEqualTo("code 9");
    assertThat(reports.take()).isEqualTo("error: stopped");
  }
}
