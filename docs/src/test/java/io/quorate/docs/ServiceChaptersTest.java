package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the inline calls that readers copy from the service chapters. */
final class ServiceChaptersTest {
  private static final Pattern INLINE_CODE = Pattern.compile("`([^`\n]+)`");

  /** A call of the registry that writes to etcd, with its arguments. */
  private static final Pattern WRITE = Pattern.compile("\\b(put|change|rollback)\\(");

  private static String read(String file) {
    return Repository.read(Repository.ROOT.resolve(file));
  }

  private static Stream<String> inlineCode(String text) {
    return INLINE_CODE.matcher(text).results().map(found -> found.group(1));
  }

  /** A write whose future is dropped is lost silently when its lock or registry is closed. */
  @ParameterizedTest
  @ValueSource(strings = {"registry/README.md", "registry/README.zh-CN.md"})
  void the_printed_writes_of_the_registry_wait_for_their_result(String page, @TempDir Path out) {
    List<String> writes = inlineCode(read(page)).filter(WRITE.asPredicate()).toList();
    assertThat(writes).hasSize(3);
    for (String write : writes) {
      String call = write.replace("…", "entries").replaceFirst("^rollback", "limits.rollback");
      String source =
          """
          import io.quorate.registry.*;
          abstract class Write {
            Registry registry; Configuration limits; HeldLock lock;
            String key; byte[] value; long number;
            long result() { return %s; }
          }
          """
              .formatted(call);
      assertThat(TestCompiler.errors(out, List.of(source))).as(write).isEmpty();
    }
  }

  /** Only the standalone gateway watches its file. */
  @ParameterizedTest
  @ValueSource(strings = {"gateway/README.md", "gateway/README.zh-CN.md"})
  void an_embedded_gateway_is_printed_with_the_call_that_reloads_its_file(String page) {
    assertThat(inlineCode(read(page)))
        .containsSubsequence("Gateway.start(file, new TenantFilter())", "gateway.reload(file)");
  }
}
