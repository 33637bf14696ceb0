package io.quorate.spring.internal.client;

import feign.Response;
import io.quorate.core.internal.tx.call.HttpVerdicts;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the JDK from resending an HTTPS request, by refusing the second socket that it would need.
 *
 * <p>The JDK pools connections by socket factory, so each request gets a new connection. That is
 * intended: the server may have closed a pooled one, which would look like a lost response.
 */
final class SingleConnection extends SSLSocketFactory {
  /** Converts the response whose headers have arrived. */
  interface ResponseReader {
    Response read() throws IOException;
  }

  private final SSLSocketFactory configured;
  private @Nullable Socket socket;
  private boolean isConnected;

  private SingleConnection(SSLSocketFactory configured) {
    this.configured = configured;
  }

  /** Sends a request without a body. Closing the response closes the connection. */
  static Response send(HttpsURLConnection request, ResponseReader reader) throws IOException {
    var connection = new SingleConnection(request.getSSLSocketFactory());
    try {
      connection.open(request);
      awaitHeaders(request);
      return connection.closingWith(reader.read());
    } catch (IOException | RuntimeException failed) {
      connection.closeSocket();
      throw failed;
    }
  }

  private void open(HttpsURLConnection request) throws IOException {
    // The JDK repeats this header when it answers a challenge, and NTLM needs an open connection.
    if (Authenticator.getDefault() == null) {
      request.setRequestProperty("Connection", "close");
    }
    request.setSSLSocketFactory(this);
    try {
      request.connect();
    } catch (IOException failed) {
      if (HttpVerdicts.isNotConnected(failed)) {
        throw failed;
      }
      // Nothing has been sent after a failed tunnel or handshake either.
      var unsent = new ConnectException(failed.getMessage());
      unsent.initCause(failed);
      throw unsent;
    }
    isConnected = true;
    // Lets the JDK reconnect to authenticate after a 401. A resend still asks this factory.
    request.setSSLSocketFactory(configured);
  }

  private static void awaitHeaders(HttpsURLConnection request) throws IOException {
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

  private Response closingWith(Response response) throws IOException {
    Response.Body body = response.body();
    if (body == null) {
      closeSocket();
      return response;
    }
    var content =
        new FilterInputStream(body.asInputStream()) {
          @Override
          public void close() throws IOException {
            try {
              super.close();
            } finally {
              closeSocket();
            }
          }
        };
    return response.toBuilder().body(content, body.length()).build();
  }

  /** The JDK pools the socket unless the response forbids it, though no request can reuse it. */
  private void closeSocket() {
    if (socket == null) {
      return;
    }
    try (Socket closing = socket) {
      closing.setSoTimeout(1); // Closing a TLS socket can wait this long for the peer.
    } catch (IOException alreadyClosed) {
      // The request's outcome stands.
    }
  }

  private Socket remember(Socket created) {
    socket = created;
    return created;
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
    return remember(unlessConnected().createSocket());
  }

  @Override
  public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose)
      throws IOException {
    return remember(unlessConnected().createSocket(tunnel, host, port, autoClose));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return remember(unlessConnected().createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return remember(unlessConnected().createSocket(host, port, local, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return remember(unlessConnected().createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return remember(unlessConnected().createSocket(host, port, local, localPort));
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
