package io.quorate.gateway.internal.edge;

import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.RequestLabels;
import io.quorate.gateway.internal.status.PercentText;
import java.net.InetAddress;

/**
 * The parts of an access log line that the requests of a connection often share. Values are
 * escaped, so that none can end the line or look like another field.
 */
final class AccessLine {
  private static final AttributeKey<AccessLine> LATEST =
      AttributeKey.valueOf(AccessLine.class, "latest");

  /** Enough for two numbers and the name between them. */
  private static final int NUMBERS_CHARS = 32;

  private final InetAddress client;
  private final String method;
  private final String caller;
  private final RequestLabels labels;
  private final String why;
  private final String head;
  private final String middle;
  private final String tail;

  private AccessLine(Exchange exchange, RequestLabels labels, String why) {
    client = exchange.client().getAddress();
    method = exchange.method();
    caller = exchange.caller();
    this.labels = labels;
    this.why = why;
    StringBuilder text = new StringBuilder(256).append("gateway.access");
    text.append(" client=").append(NetUtil.toAddressString(client));
    text.append(" method=").append(PercentText.ofBytes(method));
    head = text.append(" path=").toString();
    text.setLength(0);
    text.append(" call=").append(labels.call());
    text.append(" status=").append(labels.status());
    text.append(" grpc=").append(labels.grpcStatus());
    middle = text.append(" bytes=").toString();
    text.setLength(0);
    text.append(" end=").append(why);
    text.append(" route=").append(escaped(labels.route()));
    text.append(" version=").append(labels.version());
    text.append(" caller=").append(escaped(caller));
    tail = text.append(" request_id=").toString();
  }

  static AccessLine of(Exchange exchange, RequestLabels labels, String why) {
    Attribute<AccessLine> cache = exchange.ofConnection(LATEST);
    AccessLine line = cache.get();
    if (line == null
        || !line.labels.equals(labels)
        || !line.method.equals(exchange.method())
        || !line.caller.equals(exchange.caller())
        || !line.why.equals(why)
        || !line.client.equals(exchange.client().getAddress())) {
      line = new AccessLine(exchange, labels, why);
      cache.set(line);
    }
    return line;
  }

  String complete(String path, long bytes, long micros, CharSequence id) {
    StringBuilder line =
        new StringBuilder(
            head.length()
                + path.length()
                + middle.length()
                + NUMBERS_CHARS
                + tail.length()
                + id.length());
    line.append(head).append(path).append(middle);
    line.append(bytes).append(" micros=").append(micros);
    return line.append(tail).append(id).toString();
  }

  private static String escaped(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || c > '~' || c == '%') {
        return PercentText.ofBytes(PercentText.encode(text));
      }
    }
    return text;
  }
}
