package io.quorate.etcd.internal;

/** The status, content type and body of an HTTP response. */
public record HttpReply(int status, String type, String body) {

  /** Returns a response with a JSON body. */
  public static HttpReply json(int status, String body) {
    return new HttpReply(status, "application/json", body);
  }

  /** Returns a response with one line of plain text. */
  public static HttpReply text(int status, String line) {
    return new HttpReply(status, "text/plain; charset=utf-8", line + "\n");
  }
}
