package io.quorate.compatibility;

import io.quorate.harness.Command;
import io.quorate.harness.Release;
import io.quorate.testsupport.Await;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;

/** Runs a main class of these tests on the jars of a release. */
final class ChildJvm {
  private ChildJvm() {}

  /** Returns the output of the process, which must succeed. */
  static String run(Release release, Class<?> main, Object... arguments)
      throws IOException, URISyntaxException {
    return command(release, main).with(arguments).runSuccessfully();
  }

  static Command command(Release release, Class<?> main) throws URISyntaxException {
    // The programs wait with Await, whose module depends on no library of Quorate.
    Path support = Path.of(Await.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String classPath = release.classPath() + File.pathSeparator + support;
    return Command.java(
        classPath, main.getName(), Command.SHORT_LIVED, "-Dslf4j.internal.verbosity=ERROR");
  }
}
