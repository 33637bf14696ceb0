package io.quorate.labs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles a source file in memory, and prefers its classes to those of the original program. */
final class Compilation extends ClassLoader {
  static final String PACKAGE = "io.quorate.labs.programs.";

  private final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

  private Compilation() {
    super(Compilation.class.getClassLoader());
  }

  static Compilation of(Path source) throws IOException {
    Compilation loader = new Compilation();
    loader.compile(source);
    return loader;
  }

  /** Returns a source of instances of the lab's class. */
  static Supplier<?> of(Path source, Lab<?> lab) throws IOException {
    Compilation loader = of(source);
    String name = PACKAGE + lab.program();
    String expected =
        "%s: expected a public class %s that implements %s, with a public constructor without parameters"
            .formatted(source.getFileName(), name, lab.type().getCanonicalName());
    try {
      Class<?> program = loader.loadClass(name);
      if (!loader.classes.containsKey(name) || !lab.type().isAssignableFrom(program)) {
        throw new Trace.Failure(List.of(), expected);
      }
      Stream.of(program.getDeclaredFields()).forEach(Compilation::requireUnshared);
      Constructor<?> constructor = program.getConstructor();
      constructor.newInstance(); // Fails here, rather than within a simulator.
      return () -> {
        try {
          return constructor.newInstance();
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException(e);
        }
      };
    } catch (ReflectiveOperationException e) {
      throw new Trace.Failure(
          List.of(), e.getCause() == null ? expected : Trace.describe(e.getCause()));
    }
  }

  private static void requireUnshared(Field field) {
    boolean isMutable =
        !Modifier.isFinal(field.getModifiers())
            || Map.class.isAssignableFrom(field.getType())
            || Collection.class.isAssignableFrom(field.getType())
            || field.getType().getPackageName().endsWith(".atomic");
    if (Modifier.isStatic(field.getModifiers()) && isMutable) {
      throw new Trace.Failure(
          List.of(),
          field.getName()
              + ": static (expected: an instance field, because each instance stands for another"
              + " process)");
    }
  }

  private void compile(Path source) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new IOException("java: has no compiler (expected: a JDK)");
    }
    StringWriter errors = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      JavaFileManager inMemory =
          new ForwardingJavaFileManager<>(files) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                JavaFileManager.Location location,
                String name,
                JavaFileObject.Kind kind,
                FileObject sibling) {
              return new SimpleJavaFileObject(source.toUri(), kind) {
                @Override
                public OutputStream openOutputStream() {
                  return classes.computeIfAbsent(name, none -> new ByteArrayOutputStream());
                }
              };
            }
          };
      if (!compiler
          .getTask(
              errors,
              inMemory,
              null,
              List.of("-g", "-proc:none"),
              null,
              files.getJavaFileObjects(source))
          .call()) {
        throw new Trace.Failure(errors.toString().lines().toList(), "the program does not compile");
      }
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    ByteArrayOutputStream code = classes.get(name);
    return code == null || findLoadedClass(name) != null
        ? super.loadClass(name, resolve)
        : defineClass(name, code.toByteArray(), 0, code.size());
  }
}
