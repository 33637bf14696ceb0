package io.quorate.cli;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.MaskedOutput;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.tx.log.file.TransactionLogTool;
import io.quorate.core.wal.WalTool;
import io.quorate.demo.Demo;
import io.quorate.etcd.process.EtcdProcess;
import io.quorate.etcdsim.SimulateEtcd;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.raft.LostDataTool;
import io.quorate.raft.RecoverTool;
import io.quorate.raft.RestoreTool;
import io.quorate.raft.operator.OperatorTool;
import io.quorate.raftsim.internal.tool.Simulate;
import io.quorate.raftsim.internal.tool.Soak;
import io.quorate.registry.tool.RegistryTool;
import io.quorate.registrysoak.SoakRegistry;
import io.quorate.sagasim.SimulateTransactions;
import io.quorate.testkit.linearizability.CheckHistory;
import io.quorate.twopc.InDoubtTool;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Selects a tool by the first words of the command line, and passes the rest to it. */
public final class Quorate {
  private static final Set<String> HELP = Set.of("help", "--help", "-h");
  private static final String LOGGER = "org.slf4j.simpleLogger.";

  private Quorate() {}

  /** See {@code quorate --help}. */
  public static void main(String[] arguments) throws Exception {
    System.setErr(MaskedOutput.of(System.err, arguments));
    String command = first(arguments, "help");
    String[] rest = rest(arguments);
    if (HELP.contains(command) && rest.length > 0) {
      main(new String[] {rest[0], "--help"});
      return;
    }
    configureLogging(command);
    switch (command) {
      case "demo" -> Demo.main(rest);
      case "etcd" -> EtcdProcess.main(rest);
      case "gateway" -> GatewayTool.main(rest);
      case "registry" -> RegistryTool.main(rest);
      case "raft" -> raft(rest);
      case "wal" -> WalTool.main(rest);
      case "txlog" -> TransactionLogTool.main(rest);
      case "tx" -> InDoubtTool.main(rest);
      case "console" -> System.exit(ConsoleTool.run(List.of(rest), System.out, System.err));
      case "inventory" -> System.exit(InventoryTool.run(List.of(rest), System.out, System.err));
      case "participant" -> System.exit(ParticipantTool.run(List.of(rest), System.out, System.err));
      case "history" -> {
        subcommand(command, rest, "check");
        CheckHistory.main(rest(rest));
      }
      case "sim" -> {
        switch (subcommand(command, rest, "raft", "etcd", "saga", "tcc", "twopc")) {
          case "raft" -> Simulate.main(rest(rest));
          case "etcd" -> SimulateEtcd.main(rest(rest));
          default -> SimulateTransactions.main(rest);
        }
      }
      case "soak" -> {
        switch (subcommand(command, rest, "raft", "etcd", "registry", "saga")) {
          case "raft" -> Soak.main(rest(rest));
          case "registry" -> SoakRegistry.main(rest(rest));
          default -> reject("soak " + rest[0] + ": only with ./quorate in a checkout");
        }
      }
      case "bench", "docs", "format", "lab" ->
          reject(command + ": only with ./quorate in a checkout");
      case "version", "--version" ->
          System.out.println("Quorate " + Quorate.class.getPackage().getImplementationVersion());
      case "help", "--help", "-h", "jdk" -> System.out.print(new Usage("quorate").help());
      default -> reject(command + ": unknown command");
    }
  }

  private static void raft(String[] arguments) {
    switch (first(arguments, "")) {
      case "recover" -> RecoverTool.main(rest(arguments));
      case "restore" -> RestoreTool.main(rest(arguments));
      case "lost" -> LostDataTool.main(rest(arguments));
      default -> OperatorTool.main(arguments);
    }
  }

  /** Returns the first argument if it is allowed, and exits otherwise. */
  private static String subcommand(String command, String[] arguments, String... allowed) {
    Usage usage = new Usage(command);
    if (usage.printHelpIfAsked(List.of(arguments), System.out)) {
      System.exit(0);
    }
    String subcommand = first(arguments, "");
    try {
      Arguments.oneOf("command", subcommand, allowed);
    } catch (IllegalArgumentException wrong) {
      System.exit(usage.reject(wrong, System.err));
    }
    return subcommand;
  }

  private static void reject(String mistake) {
    System.err.println(
        "quorate: " + mistake.replaceAll("\\p{Cntrl}", " ") + "; usage: quorate --help");
    System.exit(Usage.MISTAKE);
  }

  /** Sets defaults of slf4j-simple, which writes to standard error. {@code JAVA_OPTS} wins. */
  private static void configureLogging(String command) {
    String level =
        switch (command) {
          case "demo", "etcd", "gateway" -> "info";
          case "sim" -> "off"; // Its nodes would log the simulated faults of every seed.
          default -> "warn";
        };
    System.getProperties().putIfAbsent(LOGGER + "defaultLogLevel", level);
    // The gateway adds the time itself, more cheaply.
    if (!command.equals("gateway")) {
      System.getProperties().putIfAbsent(LOGGER + "showDateTime", "true");
      System.getProperties().putIfAbsent(LOGGER + "dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    }
  }

  private static String first(String[] words, String otherwise) {
    return words.length == 0 ? otherwise : words[0];
  }

  private static String[] rest(String[] words) {
    return Arrays.copyOfRange(words, Math.min(1, words.length), words.length);
  }
}
