package io.quorate.gateway.internal.http;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** How sockets are used: directly by epoll on Linux, which costs less, or else by the JDK. */
public final class Sockets {
  private static final boolean HAS_EPOLL = Epoll.isAvailable();

  private Sockets() {}

  @SuppressWarnings(
      "deprecation") // Netty 4.1 has only these groups; in 4.2 they wrap the new ones.
  static EventLoopGroup loops(int threads) {
    // No conditional expression, whose type would be a superclass that only Netty 4.2 has.
    if (HAS_EPOLL) {
      return new io.netty.channel.epoll.EpollEventLoopGroup(threads);
    }
    return new io.netty.channel.nio.NioEventLoopGroup(threads);
  }

  static Class<? extends ServerChannel> listening() {
    return HAS_EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Lets a channel of gRPC connect on an event loop of a server. */
  public static void connectOn(EventLoop loop, NettyChannelBuilder builder) {
    builder
        .eventLoopGroup(loop)
        .channelFactory(Sockets::connecting)
        .withOption(ChannelOption.ALLOCATOR, SmallHeapAllocator.INSTANCE);
  }

  private static Channel connecting() {
    Channel channel = HAS_EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
    channel.pipeline().addFirst(new WriteCoalescer());
    return channel;
  }
}
