package io.quorate.harness;

import static java.util.Objects.requireNonNull;

import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports.Binding;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.containers.wait.strategy.WaitStrategy;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * Containers for the tests with the tag {@code containers}. The system property {@code
 * quorate.image.NAME} replaces an image. The caller provides Testcontainers.
 */
public final class Containers {
  /** The port of etcd's clients in its container. */
  public static final int ETCD_PORT = 2379;

  private static final int POSTGRES_PORT = 5432;
  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Map<String, String> IMAGES =
      Map.of(
          "etcd", "quay.io/coreos/etcd:v3.6.5",
          "postgres", "postgres:18",
          "mariadb", "mariadb:11.8",
          "redis", "redis:8",
          "quorate", "quorate:latest");

  private Containers() {}

  /**
   * Returns the image of etcd, postgres, mariadb, redis or quorate.
   *
   * @throws IllegalStateException if Quorate's image has not been built. No registry has it
   */
  public static DockerImageName image(String name) {
    String standard = requireNonNull(IMAGES.get(name), name);
    String image = System.getProperty("quorate.image." + name, standard);
    if (name.equals("quorate")) {
      requireBuilt(image);
    }
    return DockerImageName.parse(image).asCompatibleSubstituteFor(name);
  }

  private static void requireBuilt(String image) {
    try {
      DockerClientFactory.lazyClient().inspectImageCmd(image).exec();
    } catch (NotFoundException e) {
      throw new IllegalStateException(
          """
          Docker has no image %s. Run .ci/containers, or build it with: \
          ./mvnw -q -Pdist package -DskipTests && docker build --tag %s tools/cli\
          """
              .formatted(image, image),
          e);
    }
  }

  /**
   * Returns a container, not started yet, with one port published on loopback. The host port is
   * fixed, because one that Docker assigns would change when the container restarts.
   */
  public static GenericContainer<?> of(String image, int port) {
    PortBinding binding =
        new PortBinding(Binding.bindIpAndPort("127.0.0.1", Ports.reserve()), ExposedPort.tcp(port));
    GenericContainer<?> container = new GenericContainer<>(image(image));
    container.addExposedPort(port);
    container.withCreateContainerCmdModifier(
        create -> requireNonNull(create.getHostConfig()).withPortBindings(binding));
    return container;
  }

  /** Waits until a container has logged {@code text} so many times. */
  public static WaitStrategy logged(String text, int times) {
    return Wait.forLogMessage(".*" + text + ".*\\s", times).withStartupTimeout(START_MAX);
  }

  /** Returns the host and published port of a container that {@link #of} has created. */
  public static String address(GenericContainer<?> container) {
    return "127.0.0.1:" + container.getFirstMappedPort();
  }

  /** Returns a single etcd node, not started yet. */
  public static GenericContainer<?> etcd() {
    return of("etcd", ETCD_PORT)
        .withCommand(
            "etcd",
            "--data-dir=/tmp/etcd",
            "--listen-client-urls=http://0.0.0.0:" + ETCD_PORT,
            "--advertise-client-urls=http://0.0.0.0:" + ETCD_PORT)
        .waitingFor(Wait.forHttp("/health").withStartupTimeout(START_MAX));
  }

  /** Returns a durable PostgreSQL that accepts prepared transactions, not started yet. */
  public static GenericContainer<?> postgres() {
    return of("postgres", POSTGRES_PORT)
        .withEnv("POSTGRES_PASSWORD", "test")
        .withCommand("postgres", "-c", "max_prepared_transactions=64")
        .waitingFor(logged("ready to accept connections", 2));
  }

  /** Returns the JDBC URL of a started {@link #postgres}, with user and password. */
  public static String jdbcUrl(GenericContainer<?> postgres) {
    return "jdbc:postgresql://%s/postgres?user=postgres&password=test".formatted(address(postgres));
  }

  /** Starts a killed {@link #postgres} again, and waits for its recovery. */
  public static void restartPostgres(GenericContainer<?> postgres) throws SQLException {
    restart(postgres);
    long deadline = System.nanoTime() + START_MAX.toNanos();
    while (true) {
      try {
        DriverManager.getConnection(jdbcUrl(postgres)).close();
        return;
      } catch (SQLException recovering) {
        if (System.nanoTime() - deadline > 0) {
          throw recovering;
        }
        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
      }
    }
  }

  /** Kills a container with SIGKILL, and keeps its files. */
  public static void kill(GenericContainer<?> container) {
    container.getDockerClient().killContainerCmd(container.getContainerId()).exec();
    container
        .getDockerClient()
        .waitContainerCmd(container.getContainerId())
        .start()
        .awaitStatusCode();
  }

  /** Starts a killed container again, without waiting until it is ready. */
  public static void restart(GenericContainer<?> container) {
    container.getDockerClient().startContainerCmd(container.getContainerId()).exec();
  }

  /**
   * Returns a container of Quorate's image, not started yet, that runs a main class of the tests on
   * the image's own jars. It has started once it prints {@code ready}.
   */
  public static GenericContainer<?> java(Class<?> main, int port, String... arguments) {
    List<String> java = new ArrayList<>(List.of("java"));
    java.addAll(Command.SHORT_LIVED);
    // Containers change their addresses faster than the JVM's DNS cache expires.
    java.addAll(List.of("-Dsun.net.inetaddr.ttl=1", "-Dsun.net.inetaddr.negative.ttl=1"));
    java.addAll(List.of("-cp", "/opt/quorate/lib/*:/opt/tests", main.getName()));
    return of("quorate", port)
        .withCopyFileToContainer(MountableFile.forHostPath(classesOf(main)), "/opt/tests")
        .withCreateContainerCmdModifier(create -> create.withEntrypoint(java).withCmd(arguments))
        .withLogConsumer(frame -> System.out.print(frame.getUtf8String()))
        .waitingFor(logged("\\bready", 1));
  }

  private static Path classesOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
