package io.quorate.core.tx.log.file;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Shell;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalContents;
import io.quorate.core.wal.WalException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A read-only command-line tool that prints the transactions of a log while no process has it open.
 * If the log is corrupt, it prints the readable part.
 *
 * <pre>
 *   list DIR      one line per transaction, by id
 *   show DIR TX   one transaction, then one line per record
 * </pre>
 *
 * <p>The exit code is 0 if the log would open, 1 if it would not (the last line gives the reason),
 * and 2 for invalid arguments, no readable log or an unknown transaction.
 *
 * @hidden
 */
@Internal
public final class TransactionLogTool {
  static final int GOOD = 0;
  static final int DAMAGED = 1;
  static final int USAGE = 2;
  private static final int PREVIEW_BYTES = 64;

  private final PrintStream out;
  private final Path directory;
  private final Findings findings = new Findings();

  private TransactionLogTool(PrintStream out, Path directory) {
    this.out = out;
    this.directory = directory;
  }

  /** Runs the tool and ends the process with its exit code. */
  public static void main(String[] args) {
    System.exit(run(args, System.out, System.err));
  }

  /**
   * Runs the tool.
   *
   * @return the exit code
   */
  static int run(String[] args, PrintStream out, PrintStream err) {
    Usage usage = new Usage("txlog");
    if (usage.printHelpIfAsked(List.of(args), out)) {
      return GOOD;
    }
    try {
      Arguments parsed = Arguments.parse(List.of(args), List.of(), List.of());
      boolean list = parsed.subcommand("list", "show").equals("list");
      List<String> words =
          list ? parsed.expect("command", "DIR") : parsed.expect("command", "DIR", "TX");
      @Nullable TxId wanted = list ? null : new TxId(words.get(2));
      return new TransactionLogTool(out, Path.of(words.get(1))).run(wanted);
    } catch (IllegalArgumentException e) {
      return usage.reject(e, err);
    } catch (WalException e) {
      err.println(e.getMessage());
    }
    return USAGE;
  }

  /**
   * Reads each transaction of a log that no process has open, without modifying any file.
   *
   * @throws RuntimeException if the log is missing or in use, or would not open
   */
  public static void forEach(Path directory, BiConsumer<TxHead, List<LogRecord>> action) {
    WalContents contents = read(directory);
    if (!contents.recovery().lost().isEmpty()) {
      throw new LogCorruptException(
          directory.toString(), "", "cannot read " + contents.recovery().lost(), null);
    }
    Loader loaded = new Loader(directory.toString(), Integer.MAX_VALUE).load(contents::replay);
    for (Entry entry : loaded.entries().values()) {
      List<LogRecord> records = new ArrayList<>();
      for (byte[] piece : entry.pieces()) {
        ByteBuffer in = ByteBuffer.wrap(piece);
        while (in.hasRemaining()) {
          AppendCodec.records(in, AppendCodec.head(in), records::add);
        }
      }
      action.accept(entry.head(), records);
    }
  }

  private static WalContents read(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new IllegalArgumentException(directory + ": not a directory");
    }
    WalContents contents = WalContents.read(new FileSystemDisk(directory));
    if (contents.isEmpty()) {
      throw new IllegalArgumentException(directory + ": no log (expected: *.wal files)");
    }
    return contents;
  }

  private int run(@Nullable TxId wanted) {
    WalContents contents = read(directory);
    contents.replay(findings);
    if (wanted == null) {
      findings.transactions().values().forEach(each -> out.println(line(each)));
    } else {
      show(wanted);
    }
    findings.unreadable().forEach(out::println);
    contents.recovery().lost().forEach(out::println);
    Optional<String> refusal = refusal(contents);
    refusal.ifPresent(out::println);
    return refusal.isEmpty() ? GOOD : DAMAGED;
  }

  /** Returns the reason why the log would fail to open, or empty if it would open. */
  private Optional<String> refusal(WalContents contents) {
    if (!contents.recovery().lost().isEmpty()) {
      return Optional.of(contents.recovery().verdict() + ": would not open");
    }
    try {
      new Loader(directory.toString(), Integer.MAX_VALUE).load(contents::replay);
      return Optional.empty();
    } catch (LogCorruptException | LogFormatException refused) {
      return Optional.of("would not open: " + refused.getMessage());
    }
  }

  private void show(TxId wanted) {
    Findings.Transaction found = findings.transactions().get(wanted);
    if (found == null) {
      throw new IllegalArgumentException(
          "%s: no transaction %s; to see the transactions, run txlog list %s"
              .formatted(directory, wanted, Shell.quote(directory.toString())));
    }
    out.println(line(found));
    found.records().forEach(each -> out.println("  " + line(each)));
  }

  private static String line(Findings.Transaction found) {
    Findings.Found last = found.last();
    String missing = found.missing() == 0 ? "" : " missing=" + found.missing();
    return String.format(
        Locale.ROOT,
        "%s %s seq=%d records=%d%s epoch=%d changed=%s due=%s",
        found.tx(),
        found.status(),
        last.logRecord().seq(),
        found.records().size(),
        missing,
        last.epoch(),
        last.time(),
        due(last.logRecord()));
  }

  private static String line(Findings.Found found) {
    LogRecord r = found.logRecord();
    return String.format(
        Locale.ROOT,
        "%d %s %s epoch=%d time=%s at=%d due=%s locks=%s %dB%s",
        r.seq(),
        r.kind(),
        r.force(),
        found.epoch(),
        found.time(),
        found.at(),
        due(r),
        locks(r),
        r.body().length,
        preview(r.body()));
  }

  private static String due(LogRecord r) {
    Instant due = r.due();
    return due == null ? "-" : due.toString();
  }

  /**
   * Formats the lock names, and escapes control characters so that they cannot affect the terminal.
   */
  private static String locks(LogRecord r) {
    return new TreeSet<>(r.locks())
        .stream().map(TransactionLogTool::printable).collect(Collectors.joining(",", "[", "]"));
  }

  private static String printable(String name) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (Character.isISOControl(c) || Character.isSurrogate(c)) {
        shown.append("\\u%04x".formatted((int) c));
      } else {
        shown.append(c);
      }
    }
    return shown.toString();
  }

  /** Formats the start of a body as text if it is printable ASCII, and otherwise in hexadecimal. */
  private static String preview(byte[] body) {
    byte[] start = Arrays.copyOf(body, Math.min(body.length, PREVIEW_BYTES));
    if (start.length == 0) {
      return "";
    }
    boolean text = true;
    for (byte b : start) {
      text &= b >= ' ' && b <= '~';
    }
    String shown = text ? '"' + new String(start, US_ASCII) + '"' : HexFormat.of().formatHex(start);
    return " " + shown + (start.length < body.length ? "…" : "");
  }
}
