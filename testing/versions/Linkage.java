import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Finds the classes, methods and fields that Quorate's jars refer to and the class path lacks.
 *
 * <p>The JVM links lazily, so running an application proves only the code that it executes. This
 * check covers every reference, including an overload that the compiler chose from a newer release.
 */
final class Linkage {
  /** The members that a class declares, as name and descriptor, and its supertypes. */
  private record Type(Set<String> members, List<ClassEntry> supertypes) {}

  private final Map<String, Optional<Type>> types = new HashMap<>();
  private final SortedSet<String> missing = new TreeSet<>();

  private Linkage() {}

  /**
   * Prints the missing references. The argument is a regular expression for those that are allowed
   * to be missing.
   */
  public static void main(String[] arguments) throws IOException {
    Linkage linkage = new Linkage();
    int jars = 0;
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (new File(path).getName().matches("quorate-.*\\.jar")) {
        linkage.checkJar(path);
        jars++;
      }
    }
    linkage.missing.removeIf(Pattern.compile(arguments[0]).asPredicate());
    linkage.missing.forEach(System.out::println);
    System.out.printf("linkage: %d jars, %d missing references%n", jars, linkage.missing.size());
    System.exit(jars > 0 && linkage.missing.isEmpty() ? 0 : 1);
  }

  private void checkJar(String path) throws IOException {
    try (JarFile jar = new JarFile(path)) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().endsWith(".class")) {
          checkClass(ClassFile.of().parse(jar.getInputStream(entry).readAllBytes()));
        }
      }
    }
  }

  /** Walks the constant pool (JVMS §4.4), which lists everything that the class links to. */
  private void checkClass(ClassModel model) {
    String from = model.thisClass().asInternalName() + " -> ";
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof ClassEntry type) {
        String name = type.asInternalName();
        if (!name.startsWith("[") && type(name).isEmpty()) {
          missing.add(from + name);
        }
      } else if (entry instanceof MemberRefEntry reference) {
        String owner = reference.owner().asInternalName();
        String member = signature(reference.name(), reference.type());
        if (!owner.startsWith("java/") && !has(owner, member)) {
          missing.add(from + owner + "." + member);
        }
      }
    }
  }

  /**
   * Returns whether a type declares or inherits a member. Also returns true if the type itself is
   * missing, because that is reported separately.
   */
  private boolean has(String owner, String member) {
    return type(owner)
        .map(type ->
            type.members.contains(member)
                || (!member.startsWith("<init>")
                    && type.supertypes.stream()
                        .anyMatch(parent -> has(parent.asInternalName(), member))))
        .orElse(true);
  }

  private static String signature(Utf8Entry name, Utf8Entry descriptor) {
    return name.stringValue() + descriptor.stringValue();
  }

  private Optional<Type> type(String name) {
    return types.computeIfAbsent(name, Linkage::read);
  }

  private static Optional<Type> read(String name) {
    try (InputStream bytes = ClassLoader.getSystemResourceAsStream(name + ".class")) {
      if (bytes == null) {
        return Optional.empty();
      }
      ClassModel model = ClassFile.of().parse(bytes.readAllBytes());
      Set<String> members = new HashSet<>();
      model.methods().forEach(each -> members.add(signature(each.methodName(), each.methodType())));
      model.fields().forEach(each -> members.add(signature(each.fieldName(), each.fieldType())));
      List<ClassEntry> supertypes = new ArrayList<>(model.interfaces());
      model.superclass().ifPresent(supertypes::add);
      return Optional.of(new Type(members, supertypes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
