package io.quorate.docs;

import io.quorate.docs.TextRules.Text;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks each {@code Class.method} in the protocol sections of the chapters, and in the Javadoc,
 * which names the method for each rule.
 */
final class MethodNames {
  private static final Pattern SECTION =
      Pattern.compile("(?ms)^(?:### Protocol|### 协议|## Idempotency|## 幂等性?)$.*?(?=^##)");
  private static final Pattern NAME = Pattern.compile("`([A-Z]\\w*\\.[a-z]\\w*)(?:\\([^`]*)?`");
  private static final Pattern NAME_IN_JAVADOC =
      Pattern.compile("\\{@code[\\s*]+([A-Z]\\w*\\.[a-z]\\w*)}");

  private final List<Text> sources;

  MethodNames(List<Text> texts) {
    sources = texts.stream().filter(text -> text.name().contains("/src/main/java/")).toList();
  }

  /** Returns the names in a chapter or a source, each as the message of a finding. */
  List<Finding> named(Text page) {
    if (page.name().contains("/src/main/java/")) {
      return NAME_IN_JAVADOC
          .matcher(page.text())
          .results()
          .map(name -> new Finding(page.name(), 0, name.group(1)))
          .filter(name -> !declaring(name.message().split("\\.", 2)[0]).isEmpty())
          .toList();
    }
    if (!page.name().matches("\\w+/README(\\.zh-CN)?\\.md")) {
      return List.of();
    }
    return SECTION
        .matcher(page.text())
        .results()
        .flatMap(section -> NAME.matcher(section.group()).results())
        .map(name -> new Finding(page.name(), 0, name.group(1)))
        .toList();
  }

  /** Returns whether a main class of that name declares the method, or the class is the JDK's. */
  boolean exists(String name) {
    String[] parts = name.split("\\.", 2);
    // A declaration has a return type before the name, where a call has a keyword or a symbol.
    Pattern declaration =
        Pattern.compile(
            "(?m)^ *(?:[\\w<@][\\w<>\\[\\]@?.,& ]*)(?<!return|throw|new|else|yield|,) "
                + parts[1]
                + "\\(");
    List<Text> classes = declaring(parts[0]);
    return classes.isEmpty()
        ? isOfTheJdk(parts[0])
        : classes.stream().anyMatch(source -> declaration.matcher(source.text()).find());
  }

  private List<Text> declaring(String simpleName) {
    return sources.stream()
        .filter(source -> source.name().endsWith("/" + simpleName + ".java"))
        .toList();
  }

  private static boolean isOfTheJdk(String simpleName) {
    return Stream.of("java/lang/", "java/util/", "java/util/concurrent/", "java/time/")
        .anyMatch(folder -> ClassLoader.getSystemResource(folder + simpleName + ".class") != null);
  }
}
