package io.quorate.harness;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes with which a process runs: those under test, or those of an earlier release.
 *
 * @param name for messages
 * @param classPath with the test's main class and all that it needs
 */
public record Release(String name, String classPath) {
  private static final String FOLDER = "quorate.released";
  private static final Pattern LISTED = Pattern.compile("(?m)^releases=\\(([^)]+)\\)");

  /** The classes under test. */
  public static Release current() {
    return new Release("this release", System.getProperty("java.class.path"));
  }

  /**
   * Returns the releases in the folder that the system property {@code quorate.released} names.
   * Each class path also includes the directory or jar that contains {@code main}.
   *
   * @throws IllegalStateException if the property is not set, or the folder has no releases
   */
  public static List<Release> earlier(Class<?> main) throws IOException, URISyntaxException {
    return earlier(folder(), main);
  }

  /**
   * Returns the releases in a folder, ordered by name. Each class path also includes the directory
   * or jar that contains {@code main}.
   *
   * @throws IllegalStateException if there are none
   */
  public static List<Release> earlier(Path folder, Class<?> main)
      throws IOException, URISyntaxException {
    List<Release> found = new ArrayList<>();
    try (Stream<Path> releases = Files.list(folder)) {
      for (Path release : releases.sorted().toList()) {
        if (Files.isDirectory(release.resolve("jars"))) {
          found.add(of(release, main));
        }
      }
    }
    if (found.isEmpty()) {
      throw new IllegalStateException(folder + ": no RELEASE/jars in it");
    }
    return found;
  }

  /**
   * Like {@link #earlier(Class)}, but omits the releases that are {@link #listed} as older than
   * {@code first}.
   */
  public static List<Release> since(String first, Class<?> main)
      throws IOException, URISyntaxException {
    List<String> listed = listed();
    List<String> older = listed.subList(0, listed.indexOf(first));
    return earlier(main).stream().filter(release -> !older.contains(release.name)).toList();
  }

  /**
   * Returns the first release with a feature and the last release. Tests that start processes run
   * on these two, so that their cost does not grow with the number of releases.
   *
   * @throws IllegalStateException if the folder lacks either
   */
  public static List<Release> firstAndLast(String first, Class<?> main)
      throws IOException, URISyntaxException {
    List<String> names = Stream.of(first, listed().getLast()).distinct().toList();
    List<Release> found = earlier(main).stream().filter(each -> names.contains(each.name)).toList();
    if (found.size() != names.size()) {
      throw new IllegalStateException(
          folder()
              + ": has the releases "
              + found
              + " (expected: "
              + names
              + "; run .ci/releases)");
    }
    return found;
  }

  /** Returns the names in {@code .ci/releases}, oldest first. */
  public static List<String> listed() throws IOException {
    String script = Files.readString(Path.of(System.getProperty("quorate.root"), ".ci/releases"));
    String names = LISTED.matcher(script).results().findAny().orElseThrow().group(1);
    return List.of(names.strip().split("\\s+"));
  }

  /**
   * Returns the folder {@code quorate.released}.
   *
   * @throws IllegalStateException if the property is not set
   */
  public static Path folder() {
    String folder = System.getProperty(FOLDER, "");
    if (folder.isBlank()) {
      throw new IllegalStateException(
          FOLDER + ": not set (expected: a folder with RELEASE/jars; run .ci/long compatibility)");
    }
    return Path.of(folder);
  }

  /**
   * Builds a class path on which the release's jars replace the current build's modules, except for
   * the test's own classes.
   */
  private static Release of(Path release, Class<?> main) throws IOException, URISyntaxException {
    List<String> path = new ArrayList<>();
    try (Stream<Path> jars = Files.list(release.resolve("jars"))) {
      jars.map(Path::toString).sorted().forEach(path::add);
    }
    path.add(Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      String file = Path.of(entry).getFileName().toString();
      if (file.endsWith(".jar") && !file.startsWith("quorate-")) {
        path.add(entry);
      }
    }
    return new Release(release.getFileName().toString(), String.join(File.pathSeparator, path));
  }

  /** Returns Quorate's own jars on the class path. */
  public List<Path> jars() {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(Path::of)
        .filter(entry -> entry.getFileName().toString().matches("quorate-.*\\.jar"))
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
