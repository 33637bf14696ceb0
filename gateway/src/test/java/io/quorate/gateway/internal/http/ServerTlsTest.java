package io.quorate.gateway.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import io.quorate.testkit.tls.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerTlsTest {
  @Test
  void certificates_are_reloaded_by_content_whatever_their_timestamps(@TempDir Path files)
      throws Exception {
    Certificates.make(files, "old", "dns:localhost");
    Certificates.make(files, "new", "dns:localhost");
    ServerTls tls =
        new ServerTls(
            new TlsFiles(files.resolve("old.crt"), files.resolve("old.key"), Optional.empty()));
    SslContext first = tls.context();
    for (String suffix : List.of(".crt", ".key")) {
      tls.refresh();
      assertThat(tls.context()).isSameAs(first);
      Path file = files.resolve("old" + suffix);
      FileTime time = Files.getLastModifiedTime(file);
      Files.setLastModifiedTime(
          Files.write(file, Files.readAllBytes(files.resolve("new" + suffix))), time);
    }
    tls.refresh();
    assertThat(tls.context()).isNotSameAs(first);
  }
}
