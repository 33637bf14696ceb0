package io.quorate.core.wal;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class FileModeTest {
  @TempDir Path directory;

  @Test
  void a_new_file_is_closed_to_other_users_and_leaves_the_group_to_the_umask() throws IOException {
    Set<PosixFilePermission> expected =
        new HashSet<>(Files.getPosixFilePermissions(Files.createFile(directory.resolve("plain"))));
    expected.removeAll(Set.of(OTHERS_READ, OTHERS_WRITE));

    new FileSystemDisk(directory).create("data").close();

    assertThat(Files.getPosixFilePermissions(directory.resolve("data"))).isEqualTo(expected);
  }

  @Test
  void an_existing_file_keeps_its_mode() throws IOException {
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-r--r--");
    Path file = Files.setPosixFilePermissions(Files.createFile(directory.resolve("data")), mode);

    new FileSystemDisk(directory).open("data").close();

    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(mode);
  }
}
