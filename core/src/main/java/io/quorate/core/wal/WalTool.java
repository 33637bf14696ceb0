package io.quorate.core.wal;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A read-only command-line tool that inspects a write-ahead log while no process has it open.
 *
 * <pre>
 *   dump DIR [--from POSITION] [--stream NUMBER]   prints one line per record or lost range
 *   verify DIR                                     prints the verdict
 * </pre>
 *
 * <p>The exit code is 0 for a clean or torn log, 1 for a corrupt (printed as {@code ROTTEN}) or
 * suspect one, and 2 for invalid arguments or no readable log.
 */
public final class WalTool {
  static final int GOOD = 0;
  static final int DAMAGED = 1;
  static final int USAGE = 2;
  private static final int PREVIEW_BYTES = 16;

  private final PrintStream out;
  private final Path directory;
  private final long from;
  private final int stream;

  private WalTool(PrintStream out, Path directory, long from, int stream) {
    this.out = out;
    this.directory = directory;
    this.from = from;
    this.stream = stream;
  }

  /** Runs the tool and exits the JVM with its exit code. */
  public static void main(String[] args) {
    System.exit(run(args, System.out, System.err));
  }

  /**
   * Runs the tool.
   *
   * @return the exit code
   */
  static int run(String[] args, PrintStream out, PrintStream err) {
    Usage usage = new Usage("wal");
    if (usage.printHelpIfAsked(List.of(args), out)) {
      return GOOD;
    }
    try {
      Arguments parsed = Arguments.parse(List.of(args), List.of("--from", "--stream"), List.of());
      boolean dump = parsed.subcommand("dump", "verify").equals("dump");
      if (!dump) {
        parsed.only(List.of(), "verify");
      }
      Path directory = Path.of(parsed.expect("command", "DIR").getLast());
      long from = parsed.number("--from", 0, Long.MAX_VALUE, -1);
      int stream = (int) parsed.number("--stream", 0, WalEntry.STREAM_MAX, -1);
      return new WalTool(out, directory, from, stream).run(dump);
    } catch (IllegalArgumentException e) {
      return usage.reject(e, err);
    } catch (WalException e) {
      err.println(e.getMessage());
    }
    return USAGE;
  }

  private int run(boolean dump) {
    if (!Files.isDirectory(directory)) {
      throw new IllegalArgumentException(directory + ": not a directory");
    }
    WalContents contents = WalContents.read(new FileSystemDisk(directory));
    if (contents.isEmpty()) {
      throw new IllegalArgumentException(directory + ": no log (expected: *.wal files)");
    }
    if (dump) {
      dump(contents);
    } else {
      verify(contents.recovery());
    }
    return contents.recovery().lost().isEmpty() ? GOOD : DAMAGED;
  }

  private void verify(Recovery found) {
    out.println(found.verdict());
    out.printf(
        Locale.ROOT,
        "positions %d..%d, durable at least up to %d%n",
        found.firstPosition(),
        found.nextPosition(),
        found.provenPosition());
    out.printf(Locale.ROOT, "records %d%n", found.records());
    if (found.tornBytes() > 0) {
      out.printf(Locale.ROOT, "torn bytes %d, never acknowledged%n", found.tornBytes());
    }
    found.lost().forEach(out::println);
  }

  private void dump(WalContents contents) {
    Recovery found = contents.recovery();
    Deque<LostRange> lost = new ArrayDeque<>(found.lost());
    long start = Math.max(from, found.firstPosition());
    contents.replay(
        start,
        each -> {
          printLost(lost, start, each.start());
          if (stream < 0 || each.stream() == stream) {
            out.println(each + preview(each.payload()));
          }
          return !out.checkError();
        });
    printLost(lost, start, Long.MAX_VALUE);
  }

  private void printLost(Deque<LostRange> lost, long start, long before) {
    for (@Nullable LostRange range = lost.peek();
        range != null && range.start() < before;
        range = lost.peek()) {
      lost.remove();
      if (range.end() > start) {
        out.println(range);
      }
    }
  }

  private static String preview(byte[] payload) {
    int length = Math.min(payload.length, PREVIEW_BYTES);
    String hex = HexFormat.of().formatHex(payload, 0, length);
    return hex.isEmpty() ? "" : " " + hex + (length < payload.length ? "…" : "");
  }
}
