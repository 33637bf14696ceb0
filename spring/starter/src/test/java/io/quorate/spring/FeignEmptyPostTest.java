package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import feign.Client;
import feign.Feign;
import feign.Request;
import feign.RequestLine;
import feign.Response;
import feign.Retryer;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.client.FeignSteps;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A step sends a POST without a body through the default client of each tested Feign version. */
@Tag("integration")
@Timeout(300)
class FeignEmptyPostTest {
  /** Runs the step in a class loader with the chosen version, and returns the outcome's type. */
  public static final class Capture implements BiFunction<String, String, String> {
    interface Provider {
      @RequestLine("POST")
      String capture();
    }

    @Override
    public String apply(String url, String setup) {
      Client client =
          !setup.equals("subclass")
              ? new Client.Default(null, null)
              : new Client.Default(null, null) {
                @Override
                public Response execute(Request request, Request.Options options)
                    throws IOException {
                  request.header("Signature", "signed");
                  return super.execute(request, options);
                }
              };
      Provider provider =
          Feign.builder()
              .client(client)
              .retryer(Retryer.NEVER_RETRY)
              .addCapability(new FeignSteps(true))
              .target(Provider.class, url);
      ExternalApi api = ExternalApi.defaults().withRefusals(402);
      var capture =
          Step.on(String.class)
              .pivot("capture", (call, order) -> provider.capture())
              .external(setup.equals("keys") ? api.withKeyLifetime(Duration.ofDays(1)) : api);
      var saga = SagaDefinition.named("order", 1, String.class).then(capture).build();
      try (var sagas = TestSagas.open(saga)) {
        var id = new TxId("7");
        sagas.run(saga, id, "lamp");
        sagas.advance(Duration.ofHours(1));
        return sagas.outcome(id).getClass().getSimpleName();
      }
    }
  }

  /** The status 0 closes the connection. A streamed request is recognized by its content type. */
  @ParameterizedTest
  @CsvSource({
    "13.6,  keyless,  0 200,   Parked, streamed",
    "13.17, keyless,  0 200,   Parked, streamed",
    "13.6,  keyless,  200,     Done,   streamed",
    "13.17, keyless,  200,     Done,   streamed",
    "13.17, keyless,  402,     Undone, streamed",
    "13.17, keyless,  401 200, Done,   streamed plain",
    "13.17, keyless,  407 200, Done,   streamed plain",
    "13.17, keyless,  415 200, Done,   streamed plain",
    "13.17, keys,     200,     Done,   plain",
    "13.17, subclass, 200,     Done,   signed",
  })
  @SuppressWarnings("unchecked")
  void only_a_rejected_request_is_sent_again(
      String version, String setup, String statuses, String outcome, String sent) throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var headers = exchange.getRequestHeaders();
            requests.add(
                headers.containsKey("Signature")
                    ? "signed"
                    : headers.containsKey("Content-Type") ? "streamed" : "plain");
            exchange.getRequestBody().readAllBytes();
            int status = Integer.parseInt(statuses.split(" ", -1)[requests.size() - 1]);
            if (status != 0) {
              exchange.sendResponseHeaders(status, -1);
            }
          }
        });
    server.start();
    try (URLClassLoader loader = withFeign(version)) {
      var capture =
          (BiFunction<String, String, String>)
              loader.loadClass(Capture.class.getName()).getConstructor().newInstance();

      assertThat(capture.apply("http://127.0.0.1:" + server.getAddress().getPort(), setup))
          .isEqualTo(outcome);
      assertThat(String.join(" ", requests)).isEqualTo(sent);
    } finally {
      server.stop(0);
    }
  }

  /** The build has the older version on the class path, and copies the newer one. */
  private static URLClassLoader withFeign(String version) throws IOException {
    String jar = "feign-core-" + version + ".jar";
    List<URL> urls = new ArrayList<>();
    urls.add(Path.of("target", "feign", jar).toUri().toURL());
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    assertThat(loader.getResource("feign/Client.class")).asString().contains(jar);
    return loader;
  }
}
