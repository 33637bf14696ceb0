package io.quorate.etcd.process;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/** The URLs of a flag: all http, or all https. */
record Urls(List<URI> all, boolean isEncrypted) {

  static Urls of(Flags flags, String name) {
    return of(flags, name, flags.get(name));
  }

  static Urls of(Flags flags, String name, String text) {
    List<URI> all = new ArrayList<>();
    for (String each : text.split(",")) {
      URI url;
      try {
        url = new URI(each.strip());
      } catch (URISyntaxException broken) {
        throw expected(flags, name);
      }
      boolean isPlain = "http".equals(url.getScheme());
      if ((!isPlain && !"https".equals(url.getScheme()))
          || url.getHost() == null
          || url.getPort() < 0
          || !url.getPath().replace("/", "").isEmpty()) {
        throw expected(flags, name);
      }
      all.add(url);
    }
    boolean isEncrypted = "https".equals(all.getFirst().getScheme());
    if (all.stream().anyMatch(url -> "https".equals(url.getScheme()) != isEncrypted)) {
      throw flags.wrong(name, "all http, or all https");
    }
    return new Urls(List.copyOf(all), isEncrypted);
  }

  private static IllegalArgumentException expected(Flags flags, String name) {
    return flags.wrong(name, "URLs like http://127.0.0.1:2379, separated by commas");
  }

  List<String> texts() {
    return all.stream().map(URI::toString).toList();
  }

  List<InetSocketAddress> addresses() {
    return all.stream().map(url -> new InetSocketAddress(host(url), url.getPort())).toList();
  }

  /** Returns the host of a URL, without the brackets of an IPv6 address. */
  static String host(URI url) {
    String host = url.getHost();
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }
}
