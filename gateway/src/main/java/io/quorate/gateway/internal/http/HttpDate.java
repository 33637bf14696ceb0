package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;

/** The {@code Date} header of responses (RFC 9110 §6.6.1), formatted once a second. Thread-safe. */
final class HttpDate {
  private record Second(long epochSecond, AsciiString text) {}

  private final InstantSource clock;
  private volatile Second cached = new Second(Long.MIN_VALUE, AsciiString.EMPTY_STRING);

  HttpDate(InstantSource clock) {
    this.clock = clock;
  }

  /** Adds the header, unless the upstream has sent one. */
  Http2Headers addTo(Http2Headers headers) {
    if (headers.contains(HttpHeaderNames.DATE)) {
      return headers;
    }
    long now = Math.floorDiv(clock.millis(), 1_000);
    Second second = cached;
    if (second.epochSecond != now) {
      second = new Second(now, format(LocalDateTime.ofEpochSecond(now, 0, ZoneOffset.UTC)));
      cached = second;
    }
    return headers.add(HttpHeaderNames.DATE, second.text);
  }

  /** A {@code DateTimeFormatter} would load locale data, which delays the first response. */
  private static AsciiString format(LocalDateTime time) {
    return new AsciiString(
        String.join(
            " ",
            abbreviate(time.getDayOfWeek()) + ",",
            pad(time.getDayOfMonth()),
            abbreviate(time.getMonth()),
            Integer.toString(time.getYear()),
            String.join(":", pad(time.getHour()), pad(time.getMinute()), pad(time.getSecond())),
            "GMT"));
  }

  private static String abbreviate(Enum<?> name) {
    return name.name().charAt(0) + name.name().substring(1, 3).toLowerCase(Locale.ROOT);
  }

  private static String pad(int number) {
    return Integer.toString(100 + number).substring(1);
  }
}
