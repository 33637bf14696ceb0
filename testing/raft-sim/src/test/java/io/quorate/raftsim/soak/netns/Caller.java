package io.quorate.raftsim.soak.netns;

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
 * A process at a node's place: it answers who calls, and calls one other. {@code LISTEN-HOST PORT
 * OTHER-HOST}; each line it reads is a number of milliseconds, within which it wants an answer over
 * the one connection it has.
 */
public final class Caller {
  private Caller() {}

  /** See the class. */
  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[1]);
    ServerSocket listener = new ServerSocket();
    listener.bind(new InetSocketAddress(arguments[0], port));
    Thread.ofPlatform().daemon().start(() -> answer(listener));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    System.out.println("ready");
    Socket line = null;
    for (String wanted = in.readLine(); wanted != null; wanted = in.readLine()) {
      if (line == null) {
        line = new Socket(arguments[2], port);
        line.setTcpNoDelay(true);
      }
      line.setSoTimeout(Integer.parseInt(wanted));
      line.getOutputStream().write(1);
      System.out.println(heard(line));
    }
    Runtime.getRuntime().halt(0);
  }

  private static String heard(Socket line) {
    try {
      return line.getInputStream().read() < 0 ? "closed" : "heard";
    } catch (SocketTimeoutException e) {
      return "silent";
    } catch (IOException e) {
      return "broken";
    }
  }

  private static void answer(ServerSocket listener) {
    try (Socket caller = listener.accept()) {
      caller.setTcpNoDelay(true);
      for (int said = caller.getInputStream().read();
          said >= 0;
          said = caller.getInputStream().read()) {
        caller.getOutputStream().write(said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
