package io.quorate.core.internal.cli;

import io.quorate.core.internal.Passwords;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes the passwords of a command's URLs from a stream, line by line. As standard error, it also
 * covers the output that the command does not write itself: a driver's log, and a stack trace.
 */
public final class MaskedOutput extends OutputStream {
  /** The environment variables from which commands read URLs. */
  private static final String VARIABLES = "(ETCD|ETCDCTL|OTEL|SHOP)_.*";

  private final PrintStream target;
  private final Passwords passwords;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  private MaskedOutput(PrintStream target, Passwords passwords) {
    this.target = target;
    this.passwords = passwords;
  }

  /** Returns {@code target} itself if neither the arguments nor the variables hold a password. */
  public static PrintStream of(PrintStream target, String... arguments) {
    List<String> values = new ArrayList<>(List.of(arguments));
    for (var variable : System.getenv().entrySet()) {
      if (variable.getKey().matches(VARIABLES)) {
        values.add(variable.getValue());
      }
    }
    Passwords passwords = Passwords.of(values);
    return passwords.isEmpty()
        ? target
        : new PrintStream(new MaskedOutput(target, passwords), false, target.charset());
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int i = 0; i < length; i++) {
      write(bytes[offset + i]);
    }
  }

  @Override
  public void write(int oneByte) {
    line.write(oneByte);
    if (oneByte == '\n') {
      target.print(passwords.mask(line.toString(target.charset())));
      target.flush();
      line.reset();
    }
  }
}
