package io.quorate.spring.internal.client;

import io.quorate.core.internal.tx.call.HttpVerdicts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Keeps the JDK from resending an HTTPS request, by refusing the second socket that it would need.
 *
 * <p>The JDK pools connections by socket factory, so the request gets a new one. It needs that,
 * because it could not be repeated if the server had closed a pooled connection.
 */
final class SingleConnection extends SSLSocketFactory {
  private final SSLSocketFactory configured;
  private boolean isConnected;

  private SingleConnection(SSLSocketFactory configured) {
    this.configured = configured;
  }

  /** Sends a request without a body, and waits for the response's headers. */
  static void send(HttpsURLConnection request) throws IOException {
    var sockets = new SingleConnection(request.getSSLSocketFactory());
    request.setSSLSocketFactory(sockets);
    request.setRequestProperty("Connection", "close");
    request.connect();
    sockets.isConnected = true;
    // A resend uses the open connection's factory, but the answer to a 401 uses this one.
    request.setSSLSocketFactory(sockets.configured);
    try {
      request.getResponseCode();
    } catch (IOException failed) {
      if (!HttpVerdicts.isNotConnected(failed)) {
        throw failed;
      }
      // A resend first connects to the proxy. As a cause, that failure would mean "not sent".
      IOException lost = responseLost();
      lost.addSuppressed(failed);
      throw lost;
    }
  }

  private static IOException responseLost() {
    return new SocketException("the connection closed before the response");
  }

  private SSLSocketFactory unlessConnected() throws IOException {
    if (isConnected) {
      throw responseLost();
    }
    return configured;
  }

  @Override
  public Socket createSocket() throws IOException {
    return unlessConnected().createSocket();
  }

  @Override
  public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose)
      throws IOException {
    return unlessConnected().createSocket(tunnel, host, port, autoClose);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return unlessConnected().createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return unlessConnected().createSocket(host, port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return unlessConnected().createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return unlessConnected().createSocket(host, port, local, localPort);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return configured.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return configured.getSupportedCipherSuites();
  }
}
