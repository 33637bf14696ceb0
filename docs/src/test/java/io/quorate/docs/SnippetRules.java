package io.quorate.docs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rules for code blocks and links in Markdown, and for examples in Javadoc.
 *
 * <p>Every Java block must be preceded by one of these markers:
 *
 * <ul>
 *   <li>{@code <!-- file:PATH -->}: the block equals that file. Other languages may use this too.
 *   <li>{@code <!-- excerpt:PATH -->}: it equals consecutive lines of that file, ignoring
 *       indentation.
 *   <li>{@code <!-- snippet:ID -->}: it equals the code between {@code // #region ID} and {@code //
 *       #endregion} in a compiled source file, to which the page must link.
 *   <li>{@code <!-- compile -->}: it compiles by itself, as a file or as statements.
 *   <li>{@code <!-- not compiled: why -->}: it is not checked.
 * </ul>
 *
 * <p>A translated page may translate the comments in the code.
 */
final class SnippetRules {
  private static final Pattern REGION =
      Pattern.compile(
          "(?m)^[ \\t]*// #region ([\\w-]+)[ \\t]*\\R(.*?)^[ \\t]*// #endregion", Pattern.DOTALL);
  private static final Pattern IMPORT = Pattern.compile("(?m)^\\s*import\\s[^;]+;\\s*$");
  private static final Pattern TYPE =
      Pattern.compile(
          "(?m)^(?:(?:public|final|sealed|abstract)\\s+)*(?:class|record|interface|enum)\\s+\\w+");

  private static final Pattern JAVA_COMMENT = Pattern.compile("/\\*(?s:.*?)\\*/|(?<![:\"])//.*");
  private static final Pattern OTHER_COMMENT = Pattern.compile("(?m)(?:^|\\s)(?:#|--)\\s.*$");

  /** Matches a marker in Javadoc and, if one follows, its example. */
  private static final Pattern JAVADOC_EXCERPT =
      Pattern.compile(
          "(?ms)^ *\\* *(?:<p>)?<!--[\\s*]*excerpt:(\\S+)[\\s*]*-->"
              + "(?:[\\s*]*<pre>\\{@code(.*?)}</pre>)?");

  private SnippetRules() {}

  /** The unindented code between two region markers, and the file that contains it. */
  record Region(String source, String text) {}

  /** The regions of all sources, by id. */
  static Map<String, Region> regions(List<Source> sources) {
    Map<String, Region> regions = new HashMap<>();
    for (Source source : sources) {
      Matcher region = REGION.matcher(source.text());
      while (region.find()) {
        String body = region.group(2).stripTrailing().stripIndent();
        if (regions.put(region.group(1), new Region(source.name(), body)) != null) {
          throw new IllegalStateException("#region " + region.group(1) + ": not unique");
        }
      }
    }
    return regions;
  }

  /** Checks each code block against its marker, and reports Java blocks without one. */
  static List<Finding> snippets(Markdown file, Map<String, Region> regions, Path out) {
    List<Finding> findings = new ArrayList<>();
    for (Markdown.Block block : file.blocks()) {
      String marker = block.marker();
      if (marker.startsWith("file:") || marker.startsWith("excerpt:")) {
        Predicate<String> matches =
            marker.startsWith("file:")
                ? text -> same(file, block, text)
                : text -> Collections.indexOfSubList(lines(text), lines(block.text())) >= 0;
        mismatch(marker.substring(marker.indexOf(':') + 1), matches)
            .ifPresent(message -> findings.add(finding(file, block, message)));
      } else if (marker.startsWith("snippet:")) {
        findings.addAll(region(file, block, regions));
      } else if (marker.equals("compile")) {
        TestCompiler.errors(out, List.of(asFile(block.text())))
            .forEach(error -> findings.add(finding(file, block, "does not compile: " + error)));
      } else if (block.language().equals("java") && !marker.matches("not compiled: .+")) {
        findings.add(
            finding(
                file,
                block,
                "unmarked (expected: <!-- file:PATH --> or <!-- snippet:ID --> before it)"));
      }
    }
    return findings;
  }

  /** Checks the marked examples in a Java file's Javadoc, ignoring all whitespace. */
  static List<Finding> javadocExcerpts(TextRules.Text file) {
    List<Finding> findings = new ArrayList<>();
    Matcher excerpt = JAVADOC_EXCERPT.matcher(file.text());
    while (excerpt.find()) {
      long line = file.text().substring(0, excerpt.start(1)).lines().count();
      String example =
          excerpt.group(2) == null ? "" : excerpt.group(2).replaceAll("(?m)^ *\\*|\\s", "");
      Optional<String> problem =
          example.isEmpty()
              ? Optional.of("no <pre>{@code example follows the marker")
              : mismatch(excerpt.group(1), text -> text.replaceAll("\\s", "").contains(example));
      problem.ifPresent(message -> findings.add(new Finding(file.name(), line, message)));
    }
    return findings;
  }

  /** Returns a message if the quoted file is missing, or if its text does not match. */
  private static Optional<String> mismatch(String name, Predicate<String> matches) {
    Path path = Repository.ROOT.resolve(name);
    if (!Files.isRegularFile(path)) {
      return Optional.of("no such file: " + path);
    }
    return matches.test(Repository.read(path))
        ? Optional.empty()
        : Optional.of("differs from " + Repository.ROOT.relativize(path));
  }

  private static List<String> lines(String code) {
    return code.strip().lines().map(String::strip).toList();
  }

  private static List<Finding> region(
      Markdown file, Markdown.Block block, Map<String, Region> regions) {
    String id = block.marker().substring("snippet:".length()).strip();
    Region region = regions.get(id);
    if (region == null) {
      return List.of(finding(file, block, "no source has // #region " + id));
    }
    List<Finding> findings = new ArrayList<>();
    if (!same(file, block, region.text())) {
      findings.add(finding(file, block, "differs from // #region " + id + ":\n" + region.text()));
    }
    Path page = Repository.ROOT.resolve(file.name());
    Path source = Repository.ROOT.resolve(region.source());
    if (file.links().stream()
        .map(link -> link.target().replaceFirst("#.*", "")) // An anchor may be no valid file name.
        .noneMatch(path -> page.resolveSibling(path).normalize().equals(source))) {
      findings.add(finding(file, block, "no link to " + region.source()));
    }
    return findings;
  }

  private static boolean same(Markdown file, Markdown.Block block, String expected) {
    return isTranslation(file.name())
        ? normalize(block.language(), expected).equals(normalize(block.language(), block.text()))
        : expected.stripTrailing().equals(block.text().stripTrailing());
  }

  static boolean isTranslation(String page) {
    return page.endsWith(".zh-CN.md");
  }

  /** Removes comments and collapses whitespace. */
  private static String normalize(String language, String code) {
    Pattern comment = language.equals("java") ? JAVA_COMMENT : OTHER_COMMENT;
    return comment.matcher(code).replaceAll("").replaceAll("\\s+", " ").strip();
  }

  /** Wraps bare statements in a class and a method, keeping the imports at the top. */
  private static String asFile(String code) {
    if (TYPE.matcher(code).find()) {
      return code;
    }
    String imports =
        IMPORT
            .matcher(code)
            .results()
            .map(r -> r.group().strip())
            .collect(Collectors.joining("\n"));
    String body = IMPORT.matcher(code).replaceAll("");
    return imports + "\nclass Snippet { void snippet() throws Exception {\n" + body + "\n} }";
  }

  /** Finds code blocks that differ in a translation. Diagrams and formulas may differ. */
  static List<Finding> compareTranslation(Markdown original, Markdown translation) {
    List<String> expected = codeBlocks(original);
    List<String> actual = codeBlocks(translation);
    if (expected.size() != actual.size()) {
      return List.of(
          new Finding(
              translation.name(),
              0,
              "%d code blocks (expected: %d, as in %s)"
                  .formatted(actual.size(), expected.size(), original.name())));
    }
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      if (!expected.get(i).equals(actual.get(i))) {
        findings.add(
            finding(translation, translation.blocks().get(i), "differs from " + original.name()));
      }
    }
    return findings;
  }

  private static List<String> codeBlocks(Markdown file) {
    return file.blocks().stream()
        .map(block ->
            block.language().equals("mermaid")
                    || block.language().equals("text") && block.marker().isEmpty()
                ? block.language()
                : block.language() + "\n" + normalize(block.language(), block.text()))
        .toList();
  }

  /** Finds broken links to files and headings in the repository. */
  static List<Finding> links(Markdown file, Map<String, Markdown> all, Path root) {
    List<Finding> findings = new ArrayList<>();
    Path page = root.resolve(file.name());
    for (Markdown.Link link : file.links()) {
      if (link.target().matches("[a-z][a-z0-9+.-]*:.*")) {
        continue;
      }
      int hash = link.target().indexOf('#');
      String path = hash < 0 ? link.target() : link.target().substring(0, hash);
      Path target = path.isEmpty() ? page : page.resolveSibling(path).normalize();
      Markdown linked = all.get(Source.relative(root, target));
      if (!target.startsWith(root) || !Files.exists(target)) {
        findings.add(new Finding(file.name(), link.line(), "dead link: " + link.target()));
      } else if (hash >= 0
          && linked != null
          && !linked.anchors().contains(link.target().substring(hash + 1))) {
        findings.add(new Finding(file.name(), link.line(), "no such heading: " + link.target()));
      }
    }
    return findings;
  }

  private static Finding finding(Markdown file, Markdown.Block block, String message) {
    return new Finding(file.name(), block.line(), message);
  }
}
