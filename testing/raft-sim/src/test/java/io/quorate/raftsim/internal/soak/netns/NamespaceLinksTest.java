package io.quorate.raftsim.internal.soak.netns;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftsim.internal.soak.link.Link;
import io.quorate.raftsim.internal.soak.link.LinkState;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests packet loss, isolation and cleanup with two nodes in real network namespaces. */
@Tag("long")
final class NamespaceLinksTest {
  /**
   * How long to wait to confirm that nothing is delivered. A working link would deliver much
   * sooner.
   */
  private static final int SILENT_MILLIS = 200;

  private static final int TIMEOUT_MILLIS = 60_000;

  private NamespaceLinks links;
  private final List<Process> callers = new ArrayList<>();

  @BeforeEach
  void join() throws IOException {
    Namespaces.assumeAvailable();
    links = NamespaceLinks.make();
    links.add(1);
    links.add(2);
  }

  @AfterEach
  void end() {
    callers.forEach(Process::destroyForcibly);
    if (links != null) {
      links.close();
    }
  }

  private BufferedReader caller(long node, long other) throws IOException {
    List<String> command = new ArrayList<>(links.at(node));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), EchoProcess.class.getName()));
    command.add(links.bind(node).host());
    command.add(Integer.toString(links.bind(node).port()));
    command.add(requireNonNull(links.peers(node).get(other)).host());
    Process caller =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    callers.add(caller);
    BufferedReader output = caller.inputReader(US_ASCII);
    assertThat(output.readLine()).isEqualTo("ready");
    return output;
  }

  private void call(int millis) throws IOException {
    var line = callers.getFirst().getOutputStream();
    line.write((millis + "\n").getBytes(US_ASCII));
    line.flush();
  }

  private void assertConnectionSurvivesCut(Link link) throws IOException {
    BufferedReader one = caller(1, 2);
    caller(2, 1);
    call(TIMEOUT_MILLIS);
    assertThat(one.readLine()).isEqualTo("heard");

    links.set(List.of(link), LinkState.CUT);
    call(SILENT_MILLIS);
    assertThat(one.readLine()).isEqualTo("silent");

    links.open();
    call(TIMEOUT_MILLIS);
    assertThat(one.readLine()).isEqualTo("heard");
  }

  @Test
  void a_dropped_request_is_retransmitted_on_the_same_connection() throws IOException {
    assertConnectionSurvivesCut(new Link(1, 2));
  }

  @Test
  void a_dropped_response_is_retransmitted_on_the_same_connection() throws IOException {
    assertConnectionSurvivesCut(new Link(2, 1));
  }

  @Test
  void a_node_reaches_the_others_and_nothing_else() throws IOException {
    assertThat(links.peers(1)).containsOnlyKeys(2L);
    assertThat(links.peers(1)).containsEntry(2L, links.bind(2));
    List<String> routes = new ArrayList<>(links.at(1));
    routes.addAll(List.of("ip", "route"));
    assertThat(Tool.run(routes, "").lines()).singleElement().asString().startsWith("198.18.0.0/16");
  }

  @Test
  void removing_a_node_and_closing_the_network_delete_the_namespaces() throws IOException {
    String second = links.at(2).getLast();
    assertThat(Tool.run("ip", "netns", "list")).contains(second);
    links.remove(2);
    assertThat(Tool.run("ip", "netns", "list")).doesNotContain(second);
    links.close();
    links.close();
    assertThat(Tool.run("ip", "netns", "list")).doesNotContain(second.replaceAll("2$", ""));
    assertThatThrownBy(() -> links.add(3)).isInstanceOf(IOException.class);
  }

  @Test
  void delayed_links_are_not_supported() {
    assertThat(links.canBeLate()).isFalse();
    assertThatThrownBy(
            () -> links.set(List.of(new Link(1, 2)), new LinkState.Late(Duration.ofMillis(1))))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
