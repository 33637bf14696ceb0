package io.quorate.raftsim.internal.soak.netns;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;

/**
 * An echo server and client that runs in a node's network namespace. The arguments are {@code
 * LISTEN-HOST PORT OTHER-HOST}. Each line of standard input is a timeout in milliseconds: the
 * process sends one byte to the other host, always over the same connection, and prints whether an
 * echo arrived in time.
 */
public final class EchoProcess {
  private EchoProcess() {}

  /** Runs the process until its standard input is closed. */
  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[1]);
    ServerSocket listener = new ServerSocket();
    listener.bind(new InetSocketAddress(arguments[0], port));
    Thread.ofPlatform().daemon().start(() -> echo(listener));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    System.out.println("ready");
    Socket connection = null;
    for (String timeoutMillis = in.readLine();
        timeoutMillis != null;
        timeoutMillis = in.readLine()) {
      if (connection == null) {
        connection = new Socket(arguments[2], port);
        connection.setTcpNoDelay(true);
      }
      connection.setSoTimeout(Integer.parseInt(timeoutMillis));
      connection.getOutputStream().write(1);
      System.out.println(awaitEcho(connection));
    }
    Runtime.getRuntime().halt(0);
  }

  private static String awaitEcho(Socket connection) {
    try {
      return connection.getInputStream().read() < 0 ? "closed" : "heard";
    } catch (SocketTimeoutException e) {
      return "silent";
    } catch (IOException e) {
      return "broken";
    }
  }

  private static void echo(ServerSocket listener) {
    try (Socket caller = listener.accept()) {
      caller.setTcpNoDelay(true);
      for (int received = caller.getInputStream().read();
          received >= 0;
          received = caller.getInputStream().read()) {
        caller.getOutputStream().write(received);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
