package io.quorate.raft.internal.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;

/** The event loop factory and channel types of a Netty transport, either epoll or NIO. */
record Sockets(
    BiFunction<Integer, ThreadFactory, EventLoopGroup> loops,
    Class<? extends Channel> client,
    Class<? extends ServerChannel> server) {

  /** Returns epoll if native sockets are requested and available, and NIO otherwise. */
  @SuppressWarnings(
      "deprecation") // Older gRPC releases shade Netty 4.1, which has only these groups.
  static Sockets of(boolean isNative) {
    return isNative && Epoll.isAvailable()
        ? new Sockets(
            io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup::new,
            EpollSocketChannel.class,
            EpollServerSocketChannel.class)
        : new Sockets(
            io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup::new,
            NioSocketChannel.class,
            NioServerSocketChannel.class);
  }
}
