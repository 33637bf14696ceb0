package io.quorate.core.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads PEM files, in whichever encoding an editor has saved them. */
public final class Pem {
  private Pem() {}

  /**
   * Returns the ASCII text of a file. PEM blocks are ASCII, to which UTF-8 and UTF-16 add only a
   * byte order mark and zero bytes. The text between blocks may have any encoding, so a strict
   * decoder would reject valid files.
   */
  public static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7F]", "");
  }
}
