package io.quorate.sagasoak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Several database servers on loopback. A method that injects a fault waits for its effect. */
interface ReplicatedDatabase extends Cluster.External, AutoCloseable {
  boolean IS_ROOT = System.getProperty("user.name").equals("root");

  /** Starts the servers, and waits until they replicate. Must be closed even if this fails. */
  void start() throws Exception;

  /** Returns the port of the server that the instance with this index should connect to now. */
  int writerPort(int instance);

  @Override
  void close();

  /** Creates a directory for servers that run as {@code user} if the test runs as root. */
  static void createHome(Path home, String user) throws IOException {
    Files.createDirectory(home);
    if (IS_ROOT) {
      Files.setPosixFilePermissions(home.getParent(), PosixFilePermissions.fromString("rwx--x--x"));
      Files.setOwner(
          home, home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }
  }
}
