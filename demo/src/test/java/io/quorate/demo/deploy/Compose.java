package io.quorate.demo.deploy;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Containers;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the shop's Docker Compose file under a unique project name, with the images of the container
 * tests.
 */
final class Compose {
  private static final Path FILE =
      Path.of(System.getProperty("quorate.root"), "demo", "deploy", "compose.yaml");
  private static final Duration COMMAND_MAX = Duration.ofMinutes(4);
  private static final Map<String, String> IMAGES =
      Map.of("etcd", "SHOP_ETCD_IMAGE", "postgres", "SHOP_POSTGRES_IMAGE");

  private final int port = Ports.reserve();
  private final Map<String, String> variables = new HashMap<>();
  private final boolean isPlugin;

  Compose() throws IOException {
    isPlugin = Installed.command("docker", "compose", "version").run().exitCode() == 0;
    // The password contains characters that a JDBC URL must escape.
    variables.put("SHOP_DATABASE_PASSWORD", "a test&password=");
    variables.put("SHOP_GATEWAY_PORT", Integer.toString(port));
    variables.put("SHOP_JAVA_OPTS", "-Xmx128m " + String.join(" ", Command.SHORT_LIVED));
    variables.put("COMPOSE_HTTP_TIMEOUT", Long.toString(COMMAND_MAX.toSeconds()));
    variables.put("SHOP_IMAGE", Containers.image("quorate").asCanonicalNameString());
    IMAGES.forEach((name, variable) ->
        variables.put(variable, System.getProperty("quorate.image." + name, "")));
  }

  /** Returns the host and port at which the gateway is published. */
  String gateway() {
    return "127.0.0.1:" + port;
  }

  /** Runs a Docker Compose command, and returns its output. */
  String run(String... arguments) throws IOException, InterruptedException {
    Command compose =
        isPlugin ? Installed.command("docker", "compose") : Installed.command("docker-compose");
    // .ci/containers removes the containers of this name if the JVM is killed.
    compose
        .with("--file", FILE, "--project-name", "quorate-compose-test-" + port, List.of(arguments))
        .withoutVariables("OTEL_")
        .environment(variables);
    try (ChildProcess process = compose.start()) {
      if (!process.awaitExit(COMMAND_MAX)) {
        process.kill();
      }
      String output = String.join("\n", process.remainingLines());
      if (process.awaitExit() != 0) {
        throw new IOException("compose " + String.join(" ", arguments) + " failed: " + output);
      }
      return output;
    }
  }
}
