package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;

import feign.Client;
import feign.Request;
import feign.Response;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.net.HttpURLConnection;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import org.springframework.util.ReflectionUtils;

/**
 * Makes Feign's default client send a POST with an empty body only once. Unless a request is
 * streamed or limited to a {@link SingleConnection}, {@link HttpURLConnection} silently sends it
 * again if the connection closes before the response.
 *
 * <p>Feign 13.6 streams an empty body, but 13.17 ignores it. This class therefore calls the two
 * halves of the client's {@code execute}, between which such a request has not been sent yet.
 */
record EmptyPosts(Client client, Method convertAndSend, Method convertResponse) implements Client {
  /**
   * The rejections that streaming itself can cause: it disables the JDK's {@code Authenticator},
   * and adds a form's content type. The request then had no effect, and is sent without streaming.
   */
  private static final Set<Integer> REJECTS_STREAMING = Set.of(401, 407, 415);

  /** Returns a client for POSTs with an empty body. Any but the default client stays as it is. */
  static Client sentOnceBy(Client client) {
    Class<?> type = client.getClass();
    Method execute =
        ReflectionUtils.findMethod(type, "execute", Request.class, Request.Options.class);
    Method send =
        ReflectionUtils.findMethod(type, "convertAndSend", Request.class, Request.Options.class);
    Method read =
        ReflectionUtils.findMethod(type, "convertResponse", HttpURLConnection.class, Request.class);
    // A subclass's own execute, which may sign or route the request, must not be skipped.
    return execute != null
            && send != null
            && read != null
            && execute.getDeclaringClass().getPackageName().equals(Client.class.getPackageName())
            && send.trySetAccessible()
            && read.trySetAccessible()
        ? new EmptyPosts(client, send, read)
        : client;
  }

  @Override
  public Response execute(Request request, Request.Options options) throws IOException {
    var connection = (HttpURLConnection) invoke(convertAndSend, request, options);
    if (!connection.getDoOutput()) {
      // Streaming would add a content type, and there is none that all servers accept.
      if (connection instanceof HttpsURLConnection https
          && https.getRequestProperty("Content-Type") == null) {
        return SingleConnection.send(
            https, () -> (Response) invoke(convertResponse, https, request));
      }
      connection.setDoOutput(true);
      connection.setFixedLengthStreamingMode(0);
      connection.getOutputStream().close();
      if (REJECTS_STREAMING.contains(connection.getResponseCode())) {
        connection.disconnect();
        return client.execute(request, options);
      }
    }
    return (Response) invoke(convertResponse, connection, request);
  }

  private Object invoke(Method method, Object... arguments) throws IOException {
    try {
      return requireNonNull(ReflectionUtils.invokeMethod(method, client, arguments));
    } catch (UndeclaredThrowableException checked) {
      if (checked.getCause() instanceof IOException failed) {
        throw failed;
      }
      throw checked;
    }
  }
}
