package io.quorate.core.tx.runtime;

import io.quorate.core.tx.Epoch;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;

/**
 * Builds the default owner name: {@code pid@host#} followed by eight random hexadecimal digits. The
 * process ID and host help an operator to find the process. The digits distinguish containers that
 * have the same process ID and host name, which would otherwise fence each other.
 */
final class DefaultOwner {
  private static final int DIGITS = 8;

  private DefaultOwner() {}

  static String ofThisJvm() {
    return of(ProcessHandle.current().pid(), host(), new SecureRandom().nextInt());
  }

  /** Formats the name. The host name is converted to printable ASCII and truncated to fit. */
  static String of(long pid, String host, int random) {
    String process = pid + "@";
    String digits = String.format("#%0" + DIGITS + "x", random);
    int hostLengthMax = Epoch.OWNER_LENGTH_MAX - process.length() - digits.length();
    StringBuilder printable = new StringBuilder(Math.min(hostLengthMax, host.length()));
    for (int i = 0; i < host.length() && printable.length() < hostLengthMax; i++) {
      char c = host.charAt(i);
      printable.append(c <= ' ' || c > '~' ? '-' : c);
    }
    return process + (printable.isEmpty() ? "localhost" : printable) + digits;
  }

  private static String host() {
    // The environment comes first, because a DNS lookup may block.
    for (String variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
      String named = System.getenv(variable);
      if (named != null && !named.isBlank()) {
        return named.strip();
      }
    }
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolved) {
      return "";
    }
  }
}
