package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Chromium loads a site through nginx and the gateway, and uses a WebSocket and an event stream.
 */
@Timeout(300)
@Tag("integration")
class StreamsInBrowserTest {
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String ROUTES =
      """
      routes:
        - {name: pages, to: 'http://127.0.0.1:%d'}
        - {name: chat, path: /chat, to: 'http://127.0.0.1:%d'}\
      """;

  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String NGINX =
      """
      daemon off;
      master_process off;
      pid %1$s/nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path %1$s/body;
        proxy_temp_path %1$s/proxy;
        server {
          listen 127.0.0.1:%2$d;
          location / {
            proxy_pass http://127.0.0.1:%3$d;
            proxy_http_version 1.1;
            proxy_set_header Upgrade $http_upgrade;
            proxy_set_header Connection $http_connection;
            proxy_read_timeout 10s;
          }
        }
      }
      """;

  /** The stream stays quiet for longer than nginx waits. The page never closes it. */
  private static final String PAGE =
      """
      <!doctype html><script type=module>
      const report = body => fetch('/report', {method: 'POST', body});
      const socket = new WebSocket('ws://' + location.host + '/chat');
      socket.onopen = () => socket.send('héllo');
      await report(await new Promise(done => socket.onmessage = e => done(e.data)));

      const seen = [];
      const events = new EventSource('/v1/items:watch');
      events.onopen = () => setTimeout(() => report('quiet; state ' + events.readyState), 12000);
      events.onmessage = e => seen.push(JSON.parse(e.data).name);
      events.addEventListener('end', () => seen.push('end'));
      events.onerror = () => events.readyState === EventSource.CLOSED && report(seen.join());
      </script>
      """;

  private static int echo(EventLoopGroup loop) {
    Channel server =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new HttpServerCodec(),
                            new HttpObjectAggregator(1 << 10),
                            new WebSocketServerProtocolHandler("/chat"),
                            new Echo());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  private static final class Echo extends SimpleChannelInboundHandler<TextWebSocketFrame> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, TextWebSocketFrame frame) {
      var unused = context.writeAndFlush(new TextWebSocketFrame("echo " + frame.text()));
    }
  }

  /** Serves a page, and collects the texts that it posts to {@code /report}. */
  static HttpServer pages(String page, BlockingQueue<String> reports) throws IOException {
    HttpServer pages =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pages.createContext(
        "/",
        exchange ->
            InstalledClientsTest.respond(
                exchange, "text/html;charset=utf-8", page.getBytes(UTF_8)));
    pages.createContext(
        "/report",
        exchange -> {
          reports.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          InstalledClientsTest.respond(exchange, "text/plain", new byte[0]);
        });
    pages.start();
    return pages;
  }

  @Test
  void a_websocket_echoes_and_a_quiet_stream_stays_open_until_it_ends(@TempDir Path files)
      throws Exception {
    BlockingQueue<String> reports = new LinkedBlockingQueue<>();
    HttpServer pages = pages(PAGE, reports);
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (ScriptedShop shop = new ScriptedShop(files)) {
      Gateway gateway =
          shop.serve(
              ROUTES.formatted(pages.getAddress().getPort(), echo(loop)), "heartbeat: 200ms");
      int port = Ports.reserve();
      Path configuration =
          Files.writeString(
              files.resolve("nginx.conf"),
              NGINX.formatted(files, port, gateway.address().getPort()));
      try (ChildProcess nginx =
          Installed.command("nginx", "-e", files.resolve("error.log"), "-c", configuration)
              .start()) {
        nginx.awaitReady(() -> Shop.isListening(port));
        ChildProcess browser =
            InstalledClientsTest.browser(files.resolve("profile"), "http://127.0.0.1:" + port);
        try (browser) {
          assertThat(reports.take()).isEqualTo("echo héllo");
          assertThat(reports.take()).isEqualTo("quiet; state 1");
          shop.next().respond();
          assertThat(reports.take()).isEqualTo("tea,end");
        }
      }
    } finally {
      pages.stop(0);
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }
}
