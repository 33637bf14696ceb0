package io.quorate.core.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PasswordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          jdbc:postgres://db/x?password=a b&ssl=true | jdbc:postgres://db/x?password=***&ssl=true
          jdbc:h2:mem:x;USER=sa;PASSWORD=p           | jdbc:h2:mem:x;USER=sa;PASSWORD=***
          jdbc:mysql://db/x?trustStorePassword=p     | jdbc:mysql://db/x?trustStorePassword=***
          https://me:p@s/s@host:1/x                  | https://me:***@host:1/x
          http://a:1,http://me:p@b:2                 | http://a:1,http://me:***@b:2
          redis://:p@host                            | redis://:***@host
          orders=jdbc:mysql:/me:p@db                 | orders=jdbc:mysql:/me:***@db
          me:p@host:1                                | me:***@host:1
          redis://p@host:1/x                         | redis://***@host:1/x
          redis://p@s/s=@[::1]                       | redis://***@[::1]
          http://p@a:1,http://q@b:2                  | http://***@a:1,http://***@b:2
          dns:///p@host:1                            | dns:///***@host:1
          dns://server/p@host:1                      | dns://server/***@host:1
          password:2024-p                            | password:***
          redis://host -a p                          | redis://host -a ***
          p@host                                     | ***@host
          user:me password:p                         | user:me password:***
          http://me:pw                               | http://me:***
          """)
  void only_the_password_is_masked(String url, String masked) {
    assertThat(Passwords.maskUrl(url)).isEqualTo(masked);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://[::1]:2379/x?a=b",
        "a=http://a:2380,b=http://b:99999",
        "jdbc:postgresql://db:5432/x?user=me@server",
        "passengers=jdbc:mysql://db/x?password=&ssl=true",
        "jdbc:postgresql://db/x?user=me@server",
        "jdbc:sqlserver://db;user=me@server",
        "jdbc:mysql://db?ssl=true&username=me@server",
        "unix:///run/shop@1.sock",
        "resolved by ann@example.com",
        "password:50051",
        "dns:///host:50051",
        "http://etcd:23y9",
        "(expected: http://HOST:PORT or ?password=…)",
        "Access denied for user 'me'@'host' (using password: YES)"
      })
  void text_without_a_password_is_unchanged(String text) {
    assertThat(Passwords.maskUrlsIn(text)).isEqualTo(text);
  }

  @Test
  void user_information_without_a_colon_is_masked_in_a_message() {
    assertThat(Passwords.maskUrlsIn("neither https://token@a/x nor token@b:1 responds"))
        .isEqualTo("neither https://***@a/x nor ***@b:1 responds");
  }

  @Test
  void fragments_are_masked_as_whole_words_also_if_decoded_or_truncated() {
    Passwords passwords = Passwords.of(List.of("jdbc:postgresql://me:Postgres/t%41il@db/x"));

    assertThat(passwords.mask("postgresql: port postgres, database tAil@db, or Postg…"))
        .isEqualTo("postgresql: port ***, database ***@db, or ***…");
  }
}
