package io.quorate.spring.internal.client;

import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClientResponseException;

/** A response of Spring's blocking clients that has been recorded, and can still be read whole. */
record RecordedResponse(
    ClientHttpResponse original, StepRequest.Response classified, byte[] beginning)
    implements ClientHttpResponse {
  static RecordedResponse of(StepRequest request, ClientHttpResponse response) throws IOException {
    int status = response.getStatusCode().value();
    byte[] beginning =
        request.needsBody(status) ? StepRequest.read(response::getBody) : new byte[0];
    StepRequest.Response classified =
        request.record(
            status,
            response.getHeaders()::getFirst,
            beginning,
            thrown ->
                thrown instanceof RestClientResponseException httpError
                    && httpError.getStatusCode().value() == status);
    return new RecordedResponse(response, classified, beginning);
  }

  /** Returns the response for the client: the original one, unless a part of it has been read. */
  ClientHttpResponse forClient() {
    return beginning.length == 0 ? original : this;
  }

  @Override
  public InputStream getBody() throws IOException {
    return beginning.length == 0
        ? original.getBody()
        : StepRequest.rejoin(beginning, original.getBody());
  }

  @Override
  public HttpStatusCode getStatusCode() throws IOException {
    return original.getStatusCode();
  }

  @Override
  public String getStatusText() throws IOException {
    return original.getStatusText();
  }

  @Override
  public HttpHeaders getHeaders() {
    return original.getHeaders();
  }

  @Override
  public void close() {
    original.close();
  }
}
