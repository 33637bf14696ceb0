package io.quorate.benchmarks.kit;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The entry point of a process that runs a {@link TransferSubject} in a fault injection test.
 *
 * <p>Its arguments are those of a {@link ForkSpec}. The parent writes one command ({@link Command})
 * per line to standard input. The process prints {@value #READY} once the subject is open, {@value
 * #TOLD} and the outcome after each transfer, and {@value #CLOSED} before a graceful exit. It exits
 * immediately when its input is closed, so that it never outlives the parent.
 */
public final class TransferMain {
  /** Reports that the subject is open. */
  public static final String READY = "ready";

  /** The prefix of a line with the outcome that the transaction manager reported for a transfer. */
  public static final String TOLD = "told ";

  /** Reports that the subject has been closed. */
  public static final String CLOSED = "closed";

  /** The outcome of a successful commit. */
  public static final String COMMITTED = "committed";

  /** The amount of a transfer. */
  public static final long CENTS = 10;

  private static final int EXIT_INPUT_CLOSED = 3;
  private static final int MESSAGE_LENGTH_MAX = 200;

  /** A command from the parent process. */
  public enum Command {
    /** Moves money from the first database to the second in one transaction. */
    MOVE,
    /** Moves money, and ignores a failed statement in the first database before committing. */
    MOVE_AFTER_FAILURE,
    /** Moves money, executes the SQL statement COMMIT in the first database, and then fails. */
    MOVE_AND_COMMIT,
    /** Like {@link #MOVE_AND_COMMIT}, but commits through {@code getMetaData().getConnection()}. */
    MOVE_AND_COMMIT_BY_METADATA,
    /** Moves money, creates a table in the second database, and then fails. */
    MOVE_AND_CREATE_TABLE,
    /** Credits the second database; the debit fails, and the failure is ignored. */
    MOVE_WITHOUT_DEBIT,
    /**
     * Switches the first database's {@code search_path} to another tenant's schema. Moves no money.
     */
    CHOOSE_TENANT,
    /** Closes the subject, even if a transfer is in flight. */
    CLOSE
  }

  private final TransferSubject subject;
  private final PrintStream parent;

  private TransferMain(TransferSubject subject, PrintStream parent) {
    this.subject = subject;
    this.parent = parent;
  }

  /** Opens the subject and executes the parent's commands. */
  public static void main(String[] arguments) throws Exception {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    ForkSpec spec = ForkSpec.parse(List.of(arguments));
    TransferSubject subject = (TransferSubject) ForkMain.open(spec);
    parent.println(READY);
    new TransferMain(subject, parent).readCommands();
  }

  private void readCommands() throws IOException {
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      Command command = Command.valueOf(line);
      // One thread per command, so that CLOSE can run while a transfer is blocked.
      Thread.ofPlatform().name(line).start(() -> handle(command));
    }
    Runtime.getRuntime().halt(EXIT_INPUT_CLOSED);
  }

  private void handle(Command command) {
    switch (command) {
      case MOVE -> transactAndReport((first, second) -> Banks.move(first, second, 0, CENTS));
      case MOVE_AFTER_FAILURE ->
          transactAndReport((first, second) -> {
            Banks.move(first, second, 0, CENTS);
            executeIgnoringFailure(first, "select 1 / 0");
          });
      case MOVE_AND_COMMIT -> moveAndFail((first, second) -> execute(first, "commit"));
      case MOVE_AND_COMMIT_BY_METADATA ->
          moveAndFail((first, second) -> first.getMetaData().getConnection().commit());
      case MOVE_AND_CREATE_TABLE ->
          moveAndFail((first, second) -> execute(second, "create table audit (id int)"));
      case MOVE_WITHOUT_DEBIT ->
          transactAndReport((first, second) -> {
            Banks.move(first, second, 0, 0);
            executeIgnoringFailure(
                first, "update account set cents = cents - 10 / id where id = 0");
            execute(second, "update account set cents = cents + " + CENTS + " where id = 0");
          });
      case CHOOSE_TENANT ->
          transactAndReport((first, second) ->
              execute(
                  first,
                  "create schema tenant; create table tenant.account as table account; set"
                      + " search_path = tenant"));
      case CLOSE -> close();
    }
  }

  private void moveAndFail(TransferSubject.Work beforeFailure) {
    transactAndReport((first, second) -> {
      Banks.move(first, second, 0, CENTS);
      beforeFailure.in(first, second);
      throw new SQLException("simulated application failure");
    });
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void transactAndReport(TransferSubject.Work work) {
    String outcome;
    try {
      subject.transact(work);
      outcome = COMMITTED;
    } catch (Exception | LinkageError failure) {
      failure.printStackTrace();
      outcome = describe(failure);
    }
    parent.println(TOLD + outcome);
  }

  private static String describe(Throwable outcome) {
    String message = outcome.getClass().getSimpleName() + ": " + outcome.getMessage();
    String line = message.replaceAll("\\s+", " ");
    return line.length() > MESSAGE_LENGTH_MAX ? line.substring(0, MESSAGE_LENGTH_MAX) : line;
  }

  /** Executes a failing statement and swallows the exception, as a careless application would. */
  private static void executeIgnoringFailure(Connection connection, String sql) {
    try {
      execute(connection, sql);
    } catch (SQLException swallowed) {
      System.err.println("swallowed: " + swallowed.getMessage());
    }
  }

  private void close() {
    try {
      subject.close();
    } catch (IOException | RuntimeException failed) {
      System.err.println("failed to close: " + failed);
    }
    parent.println(CLOSED);
    // Runs the shutdown hooks, as a normal application exit does.
    System.exit(0);
  }
}
