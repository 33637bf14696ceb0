package io.quorate.raft.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** {@link RaftOperator} on the command line. See {@code ./quorate raft --help}. */
public final class OperatorTool {
  private static final List<String> TLS = List.of("--cert", "--key", "--cacert");
  private static final List<String> COMMON =
      List.of("--group", "--json", "--timeout", "--cert", "--key", "--cacert");
  private static final Set<String> SWITCHES =
      Set.of("--json", "--wait", "--learner", "--risk-losing-quorum", "--risk-losing-data");
  private static final Map<String, List<String>> OPTIONS =
      Map.of(
          "status",
          List.of("--wait"),
          "members",
          List.of(),
          "add",
          List.of("--node", "--at", "--learner"),
          "remove",
          List.of("--node", "--risk-losing-quorum"),
          "promote",
          List.of("--node"),
          "transfer",
          List.of("--node"),
          "snapshot",
          List.of(),
          "drop",
          List.of("--risk-losing-data"));

  private final Map<String, String> options = new HashMap<>();
  private final PrintStream out;

  private OperatorTool(PrintStream out) {
    this.out = out;
  }

  /** Exits with 0 if it is done or all is well, 1 if not, 2 for wrong arguments. */
  public static void main(String[] arguments) {
    System.exit(
        run(
            List.of(arguments),
            System.getenv(),
            new PrintStream(System.out, true, UTF_8),
            System.err));
  }

  static int run(
      List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
    OperatorTool tool = new OperatorTool(out);
    try {
      String command = arguments.isEmpty() ? "nothing" : arguments.getFirst();
      PeerAddress address = tool.read(command, arguments.stream().skip(1).iterator());
      return tool.run(command, tool.operator(address, environment));
    } catch (IllegalArgumentException wrong) {
      err.println("raft: " + wrong.getMessage());
      return 2;
    } catch (OperatorException e) {
      err.println(
          "raft: "
              + NodeReport.word(e.reason())
              + ": "
              + ReportText.line(String.valueOf(e.getMessage())));
      if (tool.has("--json")) {
        tool.print(Reply.JSON.encode(Reply.failed(e.reason(), e)), "");
      }
      return 1;
    }
  }

  private PeerAddress read(String command, Iterator<String> words) {
    List<String> own = OPTIONS.get(command);
    if (own == null) {
      throw new IllegalArgumentException(
          "command: %s (expected: one of %s)".formatted(command, new TreeSet<>(OPTIONS.keySet())));
    }
    List<String> allowed = Stream.concat(own.stream(), COMMON.stream()).toList();
    List<String> addresses = new ArrayList<>();
    while (words.hasNext()) {
      String word = words.next();
      String[] parts = word.split("=", 2);
      String name = SWITCHES.contains(parts[0]) ? word : parts[0];
      if (!word.startsWith("-")) {
        addresses.add(word);
      } else if (!allowed.contains(name) || has(name)) {
        throw new IllegalArgumentException(
            "option: %s (expected: of %s, each once)".formatted(word, allowed));
      } else {
        options.put(
            name,
            parts.length == 2
                ? parts[1]
                : !SWITCHES.contains(name) && words.hasNext() ? words.next() : "");
      }
    }
    return PeerAddress.parse(String.join(" ", addresses));
  }

  private boolean has(String option) {
    return options.containsKey(option);
  }

  private String value(String option) {
    String value = options.getOrDefault(option, "");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(option + ": missing (expected: a value)");
    }
    return value;
  }

  /** The bounds are unsigned. */
  private long number(String option, long least, long most) {
    String value = value(option);
    try {
      long number = Long.parseUnsignedLong(value);
      if (Long.compareUnsigned(number, least) >= 0 && Long.compareUnsigned(number, most) <= 0) {
        return number;
      }
    } catch (NumberFormatException notOne) {
      // Said below.
    }
    throw new IllegalArgumentException(
        "%s: %s (expected: %s..%s)".formatted(option, value, least, Long.toUnsignedString(most)));
  }

  private long node() {
    return number("--node", 1, -1);
  }

  private RaftOperator operator(PeerAddress address, Map<String, String> environment) {
    for (String option : TLS) {
      String value =
          environment.getOrDefault(
              "QUORATE_RAFT_" + option.substring(2).toUpperCase(Locale.ROOT), "");
      if (!value.isEmpty()) {
        options.putIfAbsent(option, value);
      }
    }
    RaftOperator operator =
        TLS.stream().noneMatch(this::has)
            ? RaftOperator.at(address)
            : RaftOperator.at(
                address,
                GrpcTls.mutual(
                    Path.of(value("--cert")), Path.of(value("--key")), Path.of(value("--cacert"))));
    if (has("--timeout")) {
      operator =
          operator.timeout(
              Duration.ofSeconds(number("--timeout", 1, Request.TIMEOUT_MAX.toSeconds())));
    }
    return has("--group")
        ? operator.group((int) number("--group", 0, ReplicaConfig.GROUP_MAX))
        : operator;
  }

  private int run(String command, RaftOperator operator) {
    boolean isStatus = command.equals("status");
    if (isStatus || command.equals("members")) {
      GroupReport report = has("--wait") ? operator.awaitHealthy() : operator.status();
      print(
          Codec.json(GroupReport.class).encode(report),
          isStatus ? ReportText.status(report) : ReportText.members(report));
      return isStatus && !report.problems().isEmpty() ? 1 : 0;
    }
    String done =
        switch (command) {
          case "add" -> {
            PeerAddress at = PeerAddress.parse(value("--at"));
            yield has("--learner") ? operator.addLearner(node(), at) : operator.add(node(), at);
          }
          case "remove" ->
              has("--risk-losing-quorum")
                  ? operator.removeRiskingQuorum(node())
                  : operator.remove(node());
          case "promote" -> operator.promote(node());
          case "transfer" -> operator.transfer(has("--node") ? node() : 0);
          case "snapshot" -> operator.snapshot();
          default -> has("--risk-losing-data") ? operator.dropRiskingData() : operator.drop();
        };
    print(Reply.JSON.encode(Reply.done(done)), ReportText.line(done));
    return 0;
  }

  private void print(byte[] json, String text) {
    out.println(has("--json") ? new String(json, UTF_8) : text);
  }
}
