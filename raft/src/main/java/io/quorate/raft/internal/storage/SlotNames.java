package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Names the slot files, a pair of files that a group overwrites alternately. Earlier releases
 * formatted the group id with the digits of the JVM's default locale, so files with non-ASCII
 * digits are also recognized, and keep their names.
 */
final class SlotNames {
  private SlotNames() {}

  static List<String> of(String kind, int group) {
    String name = String.format(Locale.ROOT, "%s-%05d-", kind, group);
    return List.of(name + "a", name + "b");
  }

  /**
   * Maps each name to that of the existing file, which may have localized digits. The name of a
   * missing file is returned unchanged.
   */
  static List<String> present(Disk disk, List<String> names) throws IOException {
    List<String> all = disk.list();
    return names.stream()
        .map(name ->
            all.contains(name)
                ? name
                : all.stream()
                    .filter(each -> inAsciiDigits(each).equals(name))
                    .findFirst()
                    .orElse(name))
        .toList();
  }

  private static String inAsciiDigits(String name) {
    return name.codePoints()
        .map(each -> Character.isDigit(each) ? '0' + Character.digit(each, 10) : each)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
