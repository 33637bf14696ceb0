package io.quorate.gateway.internal.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Key caching, refresh and issuer outages, on a manual clock; the encodings of key files. */
@Timeout(300)
class IssuerKeysTest {
  private static final String KEY_SET =
      "{\"keys\": [{\"kty\": \"oct\", \"kid\": \"clé\", \"k\": \"AA\"}]}";

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger fetches = new AtomicInteger();
  private volatile CompletableFuture<JWKSet> response = new CompletableFuture<>();
  private final IssuerKeys keys =
      new IssuerKeys(
          "https://login.example",
          () -> {
            fetches.incrementAndGet();
            return response.get();
          },
          now::get);

  private void publish(String... ids) {
    List<JWK> all =
        Stream.of(ids)
            .<JWK>map(id -> new OctetSequenceKey.Builder(new byte[1]).keyID(id).build())
            .toList();
    response = CompletableFuture.completedFuture(new JWKSet(all));
  }

  private void fail() {
    response = CompletableFuture.failedFuture(new IOException("10.0.0.7: refused"));
  }

  private void advance(Duration time) {
    now.addAndGet(time.toNanos());
  }

  private List<JWK> find(String id) {
    return keys.find(new JWKMatcher.Builder().keyID(id).build());
  }

  private void assertUnavailable(String id) {
    assertThatThrownBy(() -> find(id))
        .hasMessage("UNAVAILABLE: the keys of the token's issuer are unavailable");
  }

  @Test
  void outage_from_the_start_is_unavailable_until_the_issuer_is_back() {
    fail();
    for (int i = 0; i < 50; i++) {
      assertUnavailable("a");
    }
    assertThat(fetches).hasValue(2);
    publish("a");
    advance(IssuerKeys.RETRY);
    assertThat(find("a")).hasSize(1);
    assertThat(IssuerKeys.RETRY).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void unknown_key_is_unavailable_while_keys_cannot_be_refreshed() {
    publish("a");
    assertThat(find("a")).hasSize(1);
    fail();
    for (int i = 0; i < 50; i++) {
      assertUnavailable("b");
      assertThat(find("a")).hasSize(1);
    }
    assertThat(fetches).hasValue(2);
    publish("a", "b");
    advance(IssuerKeys.RETRY);
    assertThat(find("b")).hasSize(1);
    assertThat(find("c")).isEmpty();
  }

  @Test
  void unknown_keys_cause_one_fetch_per_interval() {
    publish("a");
    assertThat(find("a")).hasSize(1);
    for (int interval = 1; interval <= 3; interval++) {
      for (int i = 0; i < 50; i++) {
        assertThat(find("unknown " + i)).isEmpty();
      }
      assertThat(fetches).hasValue(1 + interval);
      advance(IssuerKeys.RETRY);
    }
  }

  @Test
  void withdrawn_key_is_dropped_at_the_next_refresh() {
    publish("a");
    assertThat(find("a")).hasSize(1);
    publish("b");
    advance(IssuerKeys.REFRESH.minusNanos(1));
    assertThat(find("a")).hasSize(1);
    advance(Duration.ofNanos(1));
    assertThat(find("a")).isEmpty();
  }

  @Test
  void cached_key_is_used_during_an_outage_until_it_expires() {
    publish("a");
    assertThat(find("a")).hasSize(1);
    fail();
    advance(IssuerKeys.EXPIRY.minusNanos(1));
    assertThat(find("a")).hasSize(1);
    advance(Duration.ofNanos(1));
    assertUnavailable("a");
  }

  @Test
  void concurrent_callers_share_one_fetch() throws Exception {
    publish("a");
    Callable<List<JWK>> caller = () -> find("a");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<List<JWK>> each : threads.invokeAll(Collections.nCopies(100, caller))) {
        assertThat(each.get()).hasSize(1);
      }
    }
    assertThat(fetches).hasValue(1);
  }

  private static IssuerKeys inFile(Path file) {
    return IssuerKeys.of(new TokenIssuer("https://login.example", Set.of("shop"), file.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void key_file_with_a_byte_order_mark_is_read(String charset, @TempDir Path directory)
      throws IOException {
    Path file = Files.write(directory.resolve("keys"), ("\uFEFF" + KEY_SET).getBytes(charset));
    assertThat(inFile(file).find(new JWKMatcher.Builder().keyID("clé").build())).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'kty': 'EC', 'crv': 'P-256', 'x': 'AA', 'y': 'AA'}",
        "{'kty': 'OKP', 'crv': 'Ed9000', 'x': 'AA'}",
        "{'kty': 'RSA', 'e': 'AQAB'}",
        "{'kty': 'oct', 'k': 'AA', 'use': 'sig', 'key_ops': ['encrypt']}",
        "{'kty': 'AKP'}",
        "null",
        "'retired'"
      })
  void an_unreadable_key_is_skipped(String entry, @TempDir Path directory) throws IOException {
    String keys = KEY_SET.replace("[", "[" + entry.replace('\'', '"') + ", ");
    Path file = Files.writeString(directory.resolve("keys"), keys);
    assertThat(inFile(file).find(new JWKMatcher.Builder().build()))
        .extracting(JWK::getKeyID)
        .containsExactly("clé");
  }

  @Test
  void a_file_with_only_unreadable_keys_is_rejected(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("keys"), "{\"keys\": [{\"kty\": \"RSA\"}]}");
    assertThatThrownBy(() -> inFile(file)).hasMessageContaining("not a JSON Web Key Set");
  }

  @Test
  void unreadable_key_file_is_rejected_with_the_cause(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("keys");
    assertThatThrownBy(() -> inFile(file)).hasCauseInstanceOf(FileNotFoundException.class);

    Files.writeString(file, KEY_SET, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> inFile(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(file + ": not valid UTF-8");
  }
}
