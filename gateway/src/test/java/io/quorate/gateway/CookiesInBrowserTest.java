package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.harness.ChildProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A page in Chromium calls the gateway on another origin, with cookies. */
@Timeout(300)
@Tag("integration")
class CookiesInBrowserTest {
  /** Chromium resolves the subdomains of {@code localhost} to loopback by itself. */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String FILE =
      """
      listen: 127.0.0.1:0
      cors: {origins: 'http://*.shop.localhost:%d', credentials: %s}
      services:
        - name: shop.Shop
          to: 127.0.0.1:%d
          headers: {response: {set: {set-cookie: 'session=7; Path=/; HttpOnly'}}}
      """;

  /** The first call gets the cookie; the second, which needs a preflight, sends it. */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String PAGE =
      """
      <!doctype html><script type=module>
      const items = 'http://api.shop.localhost:%d/v1/items';
      async function call() {
        await fetch(items + '/tea', {credentials: 'include'});
        const response = await fetch(items, {method: 'POST', credentials: 'include',
          headers: {'content-type': 'application/json'}, body: '{"name": "cake"}'});
        return (await response.json()).name + ' with ' + response.headers.get('seen-cookie');
      }
      await fetch('/report', {method: 'POST', body: await call().catch(e => e.name)});
      </script>
      """;

  @ParameterizedTest
  @CsvSource({
    "www.shop.localhost, true, cake with session=7",
    "www.shop.localhost, false, TypeError",
    "shop.localhost, true, TypeError"
  })
  void allowed_page_sends_cookies_and_reads_headers(
      String host, boolean credentials, String report, @TempDir Path folder) throws Exception {
    HttpServer pages =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pages.start();
    int port = pages.getAddress().getPort();
    Path file = folder.resolve("gateway.yaml");
    try (Shop shop = new Shop();
        Gateway gateway =
            Shop.start(
                Files.writeString(file, FILE.formatted(port, credentials, shop.servicePort())))) {
      byte[] page = PAGE.formatted(gateway.address().getPort()).getBytes(UTF_8);
      BlockingQueue<String> reports = new LinkedBlockingQueue<>();
      pages.createContext(
          "/", exchange -> InstalledClientsTest.respond(exchange, "text/html", page));
      pages.createContext(
          "/report",
          exchange -> {
            reports.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            InstalledClientsTest.respond(exchange, "text/plain", new byte[0]);
          });
      ChildProcess browser =
          InstalledClientsTest.browser(folder.resolve("profile"), "http://" + host + ":" + port);
      try {
        assertThat(reports.take()).isEqualTo(report);
      } finally {
        browser.close();
      }
    } finally {
      pages.stop(0);
    }
  }
}
