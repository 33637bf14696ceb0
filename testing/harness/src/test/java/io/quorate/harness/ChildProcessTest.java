package io.quorate.harness;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("repeat")
final class ChildProcessTest {
  @TempDir Path directory;

  private static Command shell(String script) {
    return Command.of("/bin/sh", "-c", script).named("script");
  }

  @Test
  void a_run_returns_the_exit_code_and_both_streams() throws IOException {
    Command command =
        shell("echo \"$A $0 $1 ${HOME:-hidden}\"; echo error >&2; exit 3")
            .with(List.of("two words", 7))
            .environment(Map.of("A", "a"))
            .withoutVariables("HOME");
    assertThat(command.run()).isEqualTo(new Command.Result(3, "a two words 7 hidden\nerror\n"));
    assertThatThrownBy(command::runSuccessfully).hasMessageContaining("exit code 3: a two words");
  }

  @Test
  void complete_lines_survive_a_kill_and_a_cut_one_is_dropped() throws Exception {
    try (ChildProcess child = shell("printf 'ready 1\\nsecond\\ncut'; read -r never").start()) {
      assertThat(child.awaitReady("ready ")).isEqualTo("1");
      child.kill();
      assertThat(child.remainingLines()).containsExactly("second");
      assertThat(child.readLine("", Duration.ofDays(1))).isEmpty();
      assertThat(child.send("too late")).isFalse();
    }
  }

  @Test
  void a_process_that_exits_before_it_is_ready_is_reported_with_its_log() throws Exception {
    Path log = directory.resolve("log");
    Command broken = shell("echo no luck >&2").logTo(log);
    assertThatThrownBy(() -> broken.start().awaitReady("ready"))
        .hasMessage("script exited before it was ready; see " + log + "\n  no luck");
    assertThatThrownBy(() -> broken.start().awaitReady(() -> false))
        .hasMessage("script exited before it was ready; see " + log + "\n  no luck\n  no luck");
    assertThat(log).hasContent("no luck\nno luck");
  }

  @Test
  void without_a_log_it_is_reported_with_its_last_lines_and_no_stack_frames() {
    Command broken = shell("seq 100; echo no luck >&2; printf '\\tat Main.main\\n'");
    assertThatThrownBy(() -> broken.start().awaitReady("ready"))
        .hasMessageStartingWith("script exited before it was ready\n  82\n")
        .hasMessageEndingWith("\n  100\n  no luck");
  }

  @Test
  void a_suspended_process_responds_once_it_is_resumed() throws Exception {
    try (ChildProcess child = Command.of("cat").start()) {
      child.signal("STOP");
      child.send("hello");
      assertThat(child.readLine("", Duration.ofMillis(50))).isEmpty();
      child.signal("CONT");
      assertThat(child.readLine()).hasValue("hello");
    }
  }

  @Test
  void closing_a_process_kills_its_descendants() throws Exception {
    List<ProcessHandle> descendants;
    try (ChildProcess child = shell("sleep 3600 & echo started; wait").start()) {
      child.awaitReady("started");
      descendants = child.handle().descendants().toList();
    }
    assertThat(descendants).hasSize(1);
    await().until(() -> descendants.getFirst().info().command().isEmpty());
  }

  @Test
  void a_group_stops_its_first_process_last_and_then_starts_no_more() throws Exception {
    Path log = directory.resolve("log");
    ProcessGroup group = ProcessGroup.withGrace(Duration.ofMinutes(5));
    for (String name : List.of("server", "client")) {
      group.start(shell("cat; echo " + name).redirectTo(log));
    }
    assertThat(group.running()).isEqualTo(2);
    group.close();
    assertThat(log).hasContent("client\nserver");
    assertThatThrownBy(() -> group.start(shell("true"))).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void a_missing_program_fails_by_its_name() {
    assertThatThrownBy(() -> Installed.command("no-such-server"))
        .hasMessage("no-such-server: not installed; install it, or add it to the PATH");
  }

  @Test
  void ports_differ_and_can_be_listened_on() throws IOException {
    List<Integer> ports = Ports.reserve(3);
    assertThat(ports).hasSize(3).doesNotHaveDuplicates();
    for (int port : ports) {
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThat(socket.getLocalPort()).isEqualTo(port);
      }
    }
  }
}
