package io.quorate.core.tx;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeJsonTest {
  private static final TxId ID = new TxId("o-1");

  @TempDir Path directory;

  record Receipt(int cents) {}

  @Test
  void default_mappers_write_the_documented_form() throws Exception {
    assertJson(
        new Outcome.Done<>(ID, new Receipt(5)), "{'kind':'done','id':'o-1','value':{'cents':5}}");
    assertJson(new Outcome.Done<>(ID, ID), "{'kind':'done','id':'o-1','value':'o-1'}");
    assertJson(new Outcome.Undone<>(ID, "no"), "{'kind':'undone','id':'o-1','why':'no'}");
    assertJson(
        new Outcome.Pending<>(ID, Outcome.Direction.FORWARD, List.of("pay")),
        "{'kind':'pending','id':'o-1','direction':'forward','waitingFor':['pay']}");
    assertJson(
        new Outcome.Parked<>(ID, "pay", "down", 3),
        "{'kind':'parked','id':'o-1','branch':'pay','why':'waits for an operator','attempts':3}");
    assertJson(
        new Outcome.Hazard<>(ID, List.of("paid")),
        "{'kind':'hazard','id':'o-1','facts':['waits for an operator']}");
  }

  private static void assertJson(Outcome<?> outcome, String expected) throws Exception {
    var two = new com.fasterxml.jackson.databind.ObjectMapper();
    var three = new tools.jackson.databind.ObjectMapper();
    assertThat(
            List.of(
                two.writeValueAsString(outcome),
                three.writeValueAsString(outcome),
                two.writerFor(Outcome.class).writeValueAsString(outcome),
                three.writerFor(Outcome.class).writeValueAsString(outcome)))
        .containsOnly(expected.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({"JacksonCodecs, tools.jackson, 2", "Jackson2Codecs, com.fasterxml.jackson, 3"})
  @Tag("integration")
  void an_application_needs_only_its_own_jackson(String codecs, String jackson, int absent)
      throws Exception {
    String json =
        "new String(%s.of(new %s.databind.ObjectMapper(), Object.class).encode(outcome))"
            .formatted(codecs, jackson);

    assertThat(compileAndRun(json, "jackson-(core|databind)-" + absent + ".*"))
        .startsWith("{\"kind\":\"undone\"");
  }

  @Test
  @Tag("integration")
  void an_application_needs_no_jackson() throws Exception {
    assertThat(compileAndRun("outcome.toMap() + Codec.string().name()", "jackson-.*"))
        .startsWith("{kind=undone");
  }

  private String compileAndRun(String expression, String absentJars) throws Exception {
    String source =
        """
        import io.quorate.core.tx.*;
        import io.quorate.core.tx.codec.*;
        public class App {
          public static String run() {
            Outcome<String> outcome = new Outcome.Undone<>(new TxId("o-1"), "no");
            return %s;
          }
        }
        """
            .formatted(expression);
    Path file = Files.writeString(directory.resolve("App.java"), source);
    List<String> path =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !new File(entry).getName().matches(absentJars))
            .toList();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-Xlint:classfile",
                    "-Werror",
                    "-proc:none",
                    "-cp",
                    String.join(File.pathSeparator, path),
                    file.toString()))
        .isZero();
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : path) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      return (String) loader.loadClass("App").getMethod("run").invoke(null);
    }
  }
}
