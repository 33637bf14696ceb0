package io.quorate.raftsim.internal.soak.netns;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The unique name prefix of a run's system resources, {@code quorate-soak-PID-RANDOM}, and a lock
 * file for it. The lock ends with the process, even if that is killed. So a file that can be locked
 * belongs to a run that has ended, whose resources can be removed.
 */
final class RunLock implements AutoCloseable {
  private static final String SUFFIX = ".lock";
  private static final int ATTEMPTS_MAX = 10;
  private static final String PREFIX = "quorate-soak-";
  private static final long PID = ProcessHandle.current().pid();

  /** Removes the resources of a run that has ended. */
  interface Cleanup {
    void deleteResources(String name) throws IOException;
  }

  private final String name;
  private final Path file;
  private final FileChannel channel;

  private RunLock(String name, Path file, FileChannel channel) {
    this.name = name;
    this.file = file;
    this.channel = channel;
  }

  /**
   * Creates a unique name and locks its file.
   *
   * @param folder the directory of the lock files; the same for all runs on a machine
   */
  static RunLock make(Path folder) throws IOException {
    SecureRandom random = new SecureRandom();
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      String name = String.format(Locale.ROOT, "%s%d-%08x", PREFIX, PID, random.nextInt());
      Path file = folder.resolve(name + SUFFIX);
      FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE);
      // Another run may have deleted the file before it was locked.
      FileLock lock = channel.tryLock();
      if (lock != null && Files.exists(file)) {
        return new RunLock(name, file, channel);
      }
      channel.close();
    }
    throw new IOException(folder + ": cannot create a lock file");
  }

  /** The prefix of the names of this run's resources. */
  String name() {
    return name;
  }

  /**
   * Removes the resources of runs that have ended. Skips this process's own files, since closing a
   * file releases all locks that the process has on it.
   */
  static void sweep(Path folder, Cleanup cleanup) throws IOException {
    try (DirectoryStream<Path> lockFiles =
        Files.newDirectoryStream(folder, PREFIX + "*" + SUFFIX)) {
      for (Path runLock : lockFiles) {
        String name = nameOf(runLock);
        if (name.matches(PREFIX + "\\d+-[0-9a-f]{8}") && !name.startsWith(PREFIX + PID + "-")) {
          sweepOne(runLock, cleanup);
        }
      }
    }
  }

  private static void sweepOne(Path runLock, Cleanup cleanup) throws IOException {
    try (FileChannel channel = FileChannel.open(runLock, WRITE)) {
      @Nullable FileLock lock = channel.tryLock();
      if (lock != null) {
        cleanup.deleteResources(nameOf(runLock));
        Files.deleteIfExists(runLock);
      }
    } catch (NoSuchFileException e) {
      // Another run is cleaning up.
    }
  }

  private static String nameOf(Path runLock) {
    String file = runLock.getFileName().toString();
    return file.substring(0, file.length() - SUFFIX.length());
  }

  /** Deletes the lock file; the run's resources must have been removed before. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
    channel.close();
  }
}
