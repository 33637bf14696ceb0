package io.quorate.core.wal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} that is backed by a directory on a local file system.
 *
 * <p>{@code force} uses {@code fdatasync}. The directory lock is an operating system file lock,
 * which the kernel releases when the process exits. It covers a single byte far beyond the owner's
 * description, so that the description stays readable on systems with mandatory locking. The log's
 * guarantees do not hold on network file systems whose locks or fsyncs do not reach the server.
 */
public final class FileSystemDisk implements Disk {
  private static final long LOCK_OFFSET = 1L << 62;
  private static final int OWNER_BYTES_MAX = 1024;

  /**
   * The prefix of the system properties that record which lock files this process holds.
   *
   * <p>POSIX ties a file lock to the process, and releases it when the process closes <em>any</em>
   * descriptor of that file. A second attempt to open the log must therefore be rejected before it
   * opens the lock file, or it would release the first owner's lock. System properties are used
   * because, unlike a static field, they are shared by all class loaders.
   */
  private static final String LOCK_PROPERTY_PREFIX = "quorate.lock:";

  private final Path directory;

  public FileSystemDisk(Path directory) {
    this.directory = requireNonNull(directory, "directory").toAbsolutePath().normalize();
  }

  @Override
  public String describe() {
    return directory.toString();
  }

  @Override
  public void createDirectory() throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (Files.exists(directory)) {
      throw new NotDirectoryException(directory.toString());
    }
    Path parent = directory;
    List<Path> missing = new ArrayList<>();
    while (parent != null && !Files.exists(parent)) {
      missing.add(parent);
      parent = parent.getParent();
    }
    Files.createDirectories(directory);
    for (Path made : missing) {
      Path holder = made.getParent();
      if (holder != null) {
        sync(holder);
      }
    }
  }

  @Override
  public List<String> list() throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return new FileSystemFile(directory.resolve(name), true, true);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new FileSystemFile(directory.resolve(name), true, false);
  }

  @Override
  public DiskFile openForReading(String name) throws IOException {
    return new FileSystemFile(directory.resolve(name), false, false);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(directory.resolve(name));
  }

  @Override
  public void syncDirectory() throws IOException {
    sync(directory);
  }

  private static void sync(Path directory) throws IOException {
    if (File.separatorChar == '\\') {
      return; // Windows cannot open a directory; NTFS journals names in order.
    }
    try (FileChannel channel = FileChannel.open(directory, READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  @Override
  public AutoCloseable lock(String name, String owner) throws IOException {
    Path file = directory.toRealPath().resolve(name);
    String claim = claim(file, owner);
    FileChannel channel = null;
    boolean locked = false;
    try {
      channel = FileChannel.open(file, CREATE, READ, WRITE);
      if (channel.tryLock(LOCK_OFFSET, 1, false) == null) {
        throw new DiskOwnedException(ownerIn(channel));
      }
      name(channel, owner);
      locked = true;
    } finally {
      if (!locked) {
        release(channel, claim);
      }
    }
    FileChannel held = channel;
    return () -> {
      if (held.isOpen()) {
        release(held, claim);
      }
    };
  }

  private static void release(@Nullable FileChannel channel, String claim) throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      System.clearProperty(claim);
    }
  }

  /**
   * Writes the owner's description to the lock file. A full disk must not prevent the log from
   * opening, so if the write fails the file is emptied instead, and no error message names a
   * previous owner.
   */
  static void name(FileChannel channel, String owner) throws IOException {
    byte[] bytes = (owner.replace('\n', ' ') + '\n').getBytes(UTF_8);
    try {
      ByteBuffer text = ByteBuffer.wrap(bytes);
      while (text.hasRemaining()) {
        // Overwriting in place usually needs no new disk block.
        channel.write(text, text.position());
      }
      channel.truncate(bytes.length);
    } catch (IOException diskFull) {
      try {
        channel.truncate(0);
      } catch (IOException e) {
        e.addSuppressed(diskFull);
        throw e;
      }
    }
  }

  private static String claim(Path file, String owner) throws DiskOwnedException {
    String claim = LOCK_PROPERTY_PREFIX + file;
    Object mine = System.getProperties().putIfAbsent(claim, owner);
    if (mine != null) {
      throw new DiskOwnedException(mine.toString());
    }
    return claim;
  }

  @Override
  public void requireUnowned(String name) throws IOException {
    Path file = directory.toRealPath().resolve(name);
    String claim = claim(file, "a reader in this process");
    try (FileChannel channel = FileChannel.open(file, READ)) {
      if (channel.tryLock(LOCK_OFFSET, 1, true) == null) {
        throw new DiskOwnedException(ownerIn(channel));
      }
    } catch (NoSuchFileException never) {
      return; // The directory has never been locked.
    } finally {
      System.clearProperty(claim);
    }
  }

  static String ownerIn(FileChannel channel) throws IOException {
    ByteBuffer text = ByteBuffer.allocate(OWNER_BYTES_MAX);
    channel.read(text, 0);
    // Until the owner truncates the file, the rest of a longer, earlier description may follow the
    // first line.
    String owner = UTF_8.decode(text.flip()).toString().lines().findFirst().orElse("").strip();
    return owner.isEmpty() ? "an unidentified process" : owner;
  }
}
