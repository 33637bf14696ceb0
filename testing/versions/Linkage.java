import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/**
 * Finds the classes, methods and fields that Quorate's jars refer to and the class path lacks.
 *
 * <p>The JVM links lazily, so running an application proves only the code that it executes. This
 * check covers every reference, including an overload that the compiler chose from a newer release.
 */
final class Linkage {
  private static final int CLASS = 7;
  private static final int FIELD = 9;
  private static final int METHOD = 10;
  private static final int INTERFACE_METHOD = 11;

  /** The members that a class declares, as name and descriptor, and its supertypes. */
  private record Type(Set<String> members, List<String> supertypes) {}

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
          checkClass(new ClassReader(jar.getInputStream(entry)));
        }
      }
    }
  }

  /** Walks the constant pool (JVMS §4.4), which lists everything that the class links to. */
  private void checkClass(ClassReader reader) {
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int index = 1; index < reader.getItemCount(); index++) {
      int item = reader.getItem(index);
      int tag = item == 0 ? 0 : reader.readByte(item - 1);
      if (tag == CLASS) {
        String name = reader.readUTF8(item, buffer);
        if (!name.startsWith("[") && type(name).isEmpty()) {
          missing.add(reader.getClassName() + " -> " + name);
        }
      } else if (tag == FIELD || tag == METHOD || tag == INTERFACE_METHOD) {
        String owner = reader.readClass(item, buffer);
        int signature = reader.getItem(reader.readUnsignedShort(item + 2));
        String member = reader.readUTF8(signature, buffer) + reader.readUTF8(signature + 2, buffer);
        if (!owner.startsWith("java/") && !has(owner, member)) {
          missing.add(reader.getClassName() + " -> " + owner + "." + member);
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
                    && type.supertypes.stream().anyMatch(parent -> has(parent, member))))
        .orElse(true);
  }

  private Optional<Type> type(String name) {
    return types.computeIfAbsent(name, Linkage::read);
  }

  private static Optional<Type> read(String name) {
    try (InputStream bytes = ClassLoader.getSystemResourceAsStream(name + ".class")) {
      if (bytes == null) {
        return Optional.empty();
      }
      ClassNode node = new ClassNode();
      new ClassReader(bytes).accept(node, ClassReader.SKIP_CODE);
      Set<String> members = new HashSet<>();
      node.methods.forEach(method -> members.add(method.name + method.desc));
      node.fields.forEach(field -> members.add(field.name + field.desc));
      List<String> supertypes = new ArrayList<>(node.interfaces);
      if (node.superName != null) {
        supertypes.add(node.superName);
      }
      return Optional.of(new Type(members, supertypes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
