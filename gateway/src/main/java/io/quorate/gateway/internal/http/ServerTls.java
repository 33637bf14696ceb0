package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates for new connections. Files are compared by content, because a deployment can
 * replace one and keep its timestamp. While new files are invalid, the previous ones stay in use.
 */
final class ServerTls {
  private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

  private final TlsFiles files;
  private volatile SslContext context;
  private List<String> contents;

  /**
   * Reads the files.
   *
   * @throws IOException if they cannot be used
   */
  ServerTls(TlsFiles files) throws IOException {
    this.files = files;
    this.contents = contents();
    this.context = read();
  }

  SslContext context() {
    return context;
  }

  private List<String> contents() {
    return Stream.concat(Stream.of(files.certificates(), files.key()), files.clients().stream())
        .map(ServerTls::content)
        .toList();
  }

  private static String content(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  /** Reloads the files if they have changed. Not thread-safe. */
  void refresh() {
    try {
      List<String> now = contents();
      if (!now.equals(contents)) {
        context = read();
        contents = now;
        LOG.info("gateway.certificates.read file={}", files.certificates());
      }
    } catch (IOException e) {
      LOG.warn("gateway.certificates.refused file={} why={}", files.certificates(), e.getMessage());
    }
  }

  private SslContext read() throws IOException {
    try {
      TlsIdentity own = TlsIdentity.read(files.certificates(), files.key());
      SslContextBuilder builder =
          SslContextBuilder.forServer(own.key(), own.chain())
              .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
              .applicationProtocolConfig(
                  new ApplicationProtocolConfig(
                      Protocol.ALPN,
                      SelectorFailureBehavior.NO_ADVERTISE,
                      SelectedListenerFailureBehavior.ACCEPT,
                      ApplicationProtocolNames.HTTP_2,
                      ApplicationProtocolNames.HTTP_1_1));
      files
          .clients()
          .ifPresent(issuers ->
              builder
                  .trustManager(TlsIdentity.certificates(issuers))
                  .clientAuth(ClientAuth.REQUIRE));
      return builder.build();
    } catch (IllegalArgumentException | SSLException e) {
      throw new IOException("tls: " + e.getMessage(), e);
    }
  }
}
