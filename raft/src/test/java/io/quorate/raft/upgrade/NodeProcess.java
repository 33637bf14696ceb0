package io.quorate.raft.upgrade;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The process of an {@link UpgradeNode}. Thread-safe. */
final class NodeProcess implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;
  private static final String ENDED = "unknown the process has ended";

  /** The response id with which the node signals that it has started. */
  private static final String READY = "0";

  /**
   * The status of a node.
   *
   * @param restored how many snapshots its state machine has restored
   * @param voters the voters, prefixed with {@code joint:} during joint consensus
   * @param followers the active followers, as {@code ,NODE=MATCH,NODE=MATCH,}
   */
  record NodeStatus(
      String role,
      long term,
      long vote,
      long leader,
      long base,
      long last,
      long applied,
      boolean inDoubt,
      int restored,
      String voters,
      String followers) {

    boolean leads() {
      return role.equals("LEADER");
    }

    /** Returns the match index of a follower, or -1 if it is inactive. */
    long match(long node) {
      Matcher found = Pattern.compile("," + node + "=(\\d+),").matcher(followers);
      return found.find() ? Long.parseLong(found.group(1)) : -1;
    }
  }

  private final Release release;
  private final AtomicLong requests = new AtomicLong();
  private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
  private final CompletableFuture<String> ready = expect(READY);
  private final ChildProcess process;

  private NodeProcess(Release release, Command command) throws IOException {
    this.release = release;
    process = command.start(this::deliver);
    var unused =
        process.onOutputEnd().thenRun(() -> pending.values().forEach(call -> call.complete(ENDED)));
  }

  /**
   * Starts a node, and waits until it runs.
   *
   * @param arguments those of {@link UpgradeNode}
   * @param log where it logs
   */
  static NodeProcess start(Release release, Path log, List<String> arguments) throws IOException {
    Command command =
        Command.java(
                release.classPath(),
                UpgradeNode.class.getName(),
                Command.SHORT_LIVED,
                "-Xmx160m",
                "-Dslf4j.provider=" + ErrorLog.class.getName())
            .with(arguments)
            .logTo(log);
    NodeProcess started = new NodeProcess(release, command);
    if (!await(started.ready).equals("ready")) {
      started.close();
      throw new IOException("a node of " + release + " did not start: " + Files.readString(log));
    }
    return started;
  }

  private CompletableFuture<String> expect(String id) {
    CompletableFuture<String> response = new CompletableFuture<>();
    pending.put(id, response);
    return response;
  }

  private void deliver(String line) {
    int space = line.indexOf(' ');
    CompletableFuture<String> call = pending.remove(line.substring(0, space));
    if (call != null) {
      call.complete(line.substring(space + 1));
    }
  }

  /** Returns the release that the process runs. */
  Release release() {
    return release;
  }

  /** Sends a request, and waits for the response. */
  String ask(String request) {
    String id = "" + requests.incrementAndGet();
    CompletableFuture<String> response = expect(id);
    if (!process.send(id + " " + request)) {
      response.complete(ENDED);
    }
    return await(response);
  }

  private static String await(CompletableFuture<String> response) {
    try {
      return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return "unknown no answer";
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  NodeStatus status() {
    String response = ask("status");
    String[] words = response.split(" ");
    if (words.length != 11) {
      throw new IllegalStateException("status: " + response);
    }
    return new NodeStatus(
        words[0],
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]),
        Long.parseLong(words[5]),
        Long.parseLong(words[6]),
        Boolean.parseBoolean(words[7]),
        Integer.parseInt(words[8]),
        words[9],
        words[10]);
  }

  /** Kills the process, and waits for it to exit. */
  @Override
  public void close() {
    process.close();
  }
}
