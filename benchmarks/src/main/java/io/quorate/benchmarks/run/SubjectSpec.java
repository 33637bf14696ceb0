package io.quorate.benchmarks.run;

import static java.util.Objects.requireNonNull;

import io.quorate.benchmarks.kit.Load;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes a subject, which is a library configuration or baseline to measure. It refers to the
 * class by name, because the classes of a peer (a third-party library) are not on the parent
 * process's class path.
 *
 * @param name the name shown in tables and results; unique within its benchmark
 * @param className the class that implements {@code Subject}
 * @param options the settings that are passed to the subject
 * @param home the source of its class path
 * @param databases how many databases it gets: 0 to 2
 * @param site where those databases are
 * @param byDefault whether it runs without being selected by name
 * @param loads the loads at which it runs unless others are selected; empty for the benchmark's
 */
public record SubjectSpec(
    String name,
    String className,
    Map<String, String> options,
    Home home,
    int databases,
    Site site,
    boolean byDefault,
    List<Load> loads) {

  /** The end of the name of a subject that runs on another version of Quorate. */
  public static final String OTHER_JARS = ", other jars";

  /** The server of a subject's databases. */
  public enum Site {
    /** PostgreSQL on loopback. */
    LOCAL(""),
    /** PostgreSQL behind a relay that adds a millisecond to each round trip. */
    DISTANT("1 ms: "),
    /** PostgreSQL on loopback, where each fsync takes 2 ms longer. */
    SLOW_COMMITS(""),
    /** The installed MySQL, on loopback. */
    MYSQL("MySQL: ");

    private final String prefix;

    Site(String prefix) {
      this.prefix = prefix;
    }
  }

  /** Where a subject's class path comes from. */
  public sealed interface Home {}

  /** This module's own class path. */
  public record Ours() implements Home {}

  /** This module's class path, preceded by the jars of another version of Quorate. */
  public record OtherJars(List<Path> jars) implements Home {}

  /**
   * The class path of a peer's own module.
   *
   * @param module the name of the module's directory under {@code peers}
   */
  public record Peer(String module) implements Home {}

  public SubjectSpec {
    requireNonNull(name, "name");
    requireNonNull(className, "className");
    options = Map.copyOf(options);
    requireNonNull(home, "home");
    loads = List.copyOf(loads);
  }

  /** Returns a subject that is implemented in this module and needs no database. */
  public static SubjectSpec ours(String name, Class<?> subject, Map<String, String> options) {
    return new SubjectSpec(
        name, subject.getName(), options, new Ours(), 0, Site.LOCAL, true, List.of());
  }

  /** Returns a subject from a peer's module. Only the measured process loads its class. */
  public static SubjectSpec peer(String name, String module, String className) {
    return peer(name, module, className, Map.of());
  }

  /** Returns a subject from a peer's module, with the given options. */
  public static SubjectSpec peer(
      String name, String module, String className, Map<String, String> options) {
    return new SubjectSpec(
        name, className, options, new Peer(module), 0, Site.LOCAL, true, List.of());
  }

  /** Returns this subject with a database of its own. */
  public SubjectSpec onPostgres() {
    return new SubjectSpec(name, className, options, home, 1, site, byDefault, loads);
  }

  /** Returns this subject with two databases, for transactions that span them. */
  public SubjectSpec onTwoDatabases() {
    return new SubjectSpec(name, className, options, home, 2, site, byDefault, loads);
  }

  /** Returns whether this subject needs a database server. */
  public boolean database() {
    return databases > 0;
  }

  /**
   * Returns this subject on another database server, whose label becomes the prefix of its name.
   */
  public SubjectSpec at(Site other) {
    return new SubjectSpec(
        other.prefix + name, className, options, home, databases, other, true, loads);
  }

  /** Returns this subject at the {@link Site#DISTANT} server, with 1 and 8 callers. */
  public SubjectSpec acrossNetwork() {
    return at(Site.DISTANT).withLoads(Load.platform(1), Load.platform(8));
  }

  /** Returns this subject with an option that has no value, and is appended to its name. */
  public SubjectSpec enabling(String option) {
    Map<String, String> more = new HashMap<>(options);
    more.put(option, "");
    return new SubjectSpec(
        name + ", " + option, className, more, home, databases, site, byDefault, loads);
  }

  /** Returns this subject under another name. */
  public SubjectSpec named(String other) {
    return new SubjectSpec(other, className, options, home, databases, site, byDefault, loads);
  }

  /** Returns this subject, left out of default runs. */
  public SubjectSpec optional() {
    return new SubjectSpec(name, className, options, home, databases, site, false, loads);
  }

  /** Returns this subject, measured by default at these loads instead of the benchmark's. */
  public SubjectSpec withLoads(Load... own) {
    return new SubjectSpec(
        name, className, options, home, databases, site, byDefault, List.of(own));
  }

  /** Returns a copy of this subject that runs on the jars of another version of Quorate. */
  SubjectSpec withJars(List<Path> jars) {
    return new SubjectSpec(
        name + OTHER_JARS,
        className,
        options,
        new OtherJars(jars),
        databases,
        site,
        byDefault,
        loads);
  }
}
