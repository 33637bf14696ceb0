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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates for new connections. Files that change are read again; if they cannot be read,
 * or do not fit each other yet, those from before hold.
 */
final class ServerTls {
  private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

  private final TlsFiles files;
  private volatile SslContext context;
  private List<FileTime> times;

  /**
   * Reads the files.
   *
   * @throws IOException if they cannot be used
   */
  ServerTls(TlsFiles files) throws IOException {
    this.files = files;
    this.times = times();
    this.context = read();
  }

  SslContext context() {
    return context;
  }

  private List<FileTime> times() throws IOException {
    return Stream.concat(Stream.of(files.certificates(), files.key()), files.clients().stream())
        .map(ServerTls::time)
        .toList();
  }

  private static FileTime time(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException e) {
      return FileTime.fromMillis(0);
    }
  }

  /** Looks whether the files have changed; one thread at a time. */
  void refresh() {
    try {
      List<FileTime> now = times();
      if (!now.equals(times)) {
        context = read();
        times = now;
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
          .ifPresent(
              issuers ->
                  builder
                      .trustManager(TlsIdentity.certificates(issuers))
                      .clientAuth(ClientAuth.REQUIRE));
      return builder.build();
    } catch (IllegalArgumentException | SSLException e) {
      throw new IOException("tls: " + e.getMessage(), e);
    }
  }
}
