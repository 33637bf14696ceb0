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
 * The entry point of a process in which a {@link TransferSubject} is put to the test.
 *
 * <p>Its arguments are those of a {@link ForkSpec}. Standard input carries one order a line,
 * standard output answers: {@value #READY} once the subject is open, {@value #TOLD} and what the
 * application was told after a transfer, {@value #CLOSED} once the subject is closed, after which
 * the process ends. The end of standard input means that the parent is gone: the process ends at
 * once.
 */
public final class TransferMain {
  /** The subject is open. */
  public static final String READY = "ready";

  /** Starts the line that says what a transfer's application was told. */
  public static final String TOLD = "told ";

  /** The subject is closed, in order. */
  public static final String CLOSED = "closed";

  /** What the application is told when all is committed. */
  public static final String COMMITTED = "committed";

  /** How much a transfer moves. */
  public static final long CENTS = 10;

  private static final int EXIT_ABANDONED = 3;
  private static final int WORDS_MAX = 200;

  /** What the parent asks for. */
  public enum Order {
    /** Moves money. */
    MOVE,
    /** Moves money; before, a statement fails in the first database, and the failure is ignored. */
    MOVE_AFTER_FAILURE,
    /** Moves money, sends COMMIT as text to the first database, and then fails. */
    MOVE_AND_COMMIT,
    /** The same by the connection of the first database's metadata. */
    MOVE_AND_COMMIT_BY_METADATA,
    /** Moves money, creates a table in the second database, and then fails. */
    MOVE_AND_CREATE_TABLE,
    /** Credits the second database; the debit fails, and the failure is ignored. */
    MOVE_WITHOUT_DEBIT,
    /** Moves no money, and chooses another tenant's accounts in the first database. */
    CHOOSE_TENANT,
    /** Closes the subject, whatever it is doing. */
    CLOSE
  }

  private final TransferSubject subject;
  private final PrintStream parent;

  private TransferMain(TransferSubject subject, PrintStream parent) {
    this.subject = subject;
    this.parent = parent;
  }

  /** Opens the subject and obeys. */
  public static void main(String[] arguments) throws Exception {
    PrintStream parent =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    ForkSpec spec = ForkSpec.parse(List.of(arguments));
    TransferSubject subject = (TransferSubject) ForkMain.open(spec);
    parent.println(READY);
    new TransferMain(subject, parent).obey();
  }

  private void obey() throws IOException {
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = orders.readLine(); line != null; line = orders.readLine()) {
      Order order = Order.valueOf(line);
      // A thread each, because an application is closed while it works.
      Thread.ofPlatform().name(line).start(() -> carryOut(order));
    }
    Runtime.getRuntime().halt(EXIT_ABANDONED);
  }

  private void carryOut(Order order) {
    switch (order) {
      case MOVE -> tell((first, second) -> Banks.move(first, second, 0, CENTS));
      case MOVE_AFTER_FAILURE ->
          tell(
              (first, second) -> {
                Banks.move(first, second, 0, CENTS);
                failUnnoticed(first, "select 1 / 0");
              });
      case MOVE_AND_COMMIT -> moveAndFail((first, second) -> execute(first, "commit"));
      case MOVE_AND_COMMIT_BY_METADATA ->
          moveAndFail((first, second) -> first.getMetaData().getConnection().commit());
      case MOVE_AND_CREATE_TABLE ->
          moveAndFail((first, second) -> execute(second, "create table audit (id int)"));
      case MOVE_WITHOUT_DEBIT ->
          tell(
              (first, second) -> {
                Banks.move(first, second, 0, 0);
                failUnnoticed(first, "update account set cents = cents - 10 / id where id = 0");
                execute(second, "update account set cents = cents + " + CENTS + " where id = 0");
              });
      case CHOOSE_TENANT ->
          tell(
              (first, second) ->
                  execute(
                      first,
                      "create schema tenant; create table tenant.account as table account; set"
                          + " search_path = tenant"));
      case CLOSE -> close();
    }
  }

  private void moveAndFail(TransferSubject.Work between) {
    tell(
        (first, second) -> {
          Banks.move(first, second, 0, CENTS);
          between.in(first, second);
          throw new SQLException("the application gives up");
        });
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void tell(TransferSubject.Work work) {
    String told;
    try {
      subject.transact(work);
      told = COMMITTED;
    } catch (Exception | LinkageError instead) {
      instead.printStackTrace();
      told = inWords(instead);
    }
    parent.println(TOLD + told);
  }

  private static String inWords(Throwable told) {
    String words = told.getClass().getSimpleName() + ": " + told.getMessage();
    String line = words.replaceAll("\\s+", " ");
    return line.length() > WORDS_MAX ? line.substring(0, WORDS_MAX) : line;
  }

  /** What a careless application does: it asks for something that fails, and goes on. */
  private static void failUnnoticed(Connection connection, String sql) {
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
      System.err.println("not closed: " + failed);
    }
    parent.println(CLOSED);
    // Runs the hooks, as an application's end does.
    System.exit(0);
  }
}
