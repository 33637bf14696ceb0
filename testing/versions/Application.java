import java.nio.file.Path;

/**
 * A small application that uses Quorate on whatever class path it is started with.
 *
 * <p>The arguments are a work directory and the features to use. A feature must work; one written
 * as {@code feature!Library} must be rejected with a message that names the library. A gRPC channel
 * that has nothing to do with Quorate must work before and after each feature.
 */
final class Application {
  private Application() {}

  public static void main(String[] arguments) {
    int status = 1;
    try (Echo echo = new Echo();
        Etcd etcd = new Etcd(Path.of(arguments[0]))) {
      echo.callDirectly();
      for (int i = 1; i < arguments.length; i++) {
        String[] featureAndLibrary = arguments[i].split("!");
        Path directory = Path.of(arguments[0], featureAndLibrary[0]);
        if (featureAndLibrary.length == 1) {
          use(featureAndLibrary[0], echo, etcd, directory);
          System.out.println(featureAndLibrary[0] + ": works");
        } else {
          String library = featureAndLibrary[1].replace('_', ' ');
          String message = rejection(() -> use(featureAndLibrary[0], echo, etcd, directory));
          expect(message.matches(library + ": \\d.* \\(expected: \\d.*"), message);
          expect(message.contains("netty-bom") == library.equals("Netty"), message);
          System.out.println(featureAndLibrary[0] + ": " + message);
        }
        echo.callDirectly();
      }
      status = 0;
    } catch (Exception | Error failure) {
      failure.printStackTrace();
    }
    System.exit(status);
  }

  private static void use(String feature, Echo echo, Etcd etcd, Path directory) throws Exception {
    switch (feature) {
      case "policy" -> UsePolicy.run(echo);
      case "discovery" -> UseDiscovery.run(echo, etcd);
      case "jetcd" -> UseJetcd.run(etcd);
      case "spring" -> UseSpring.run(etcd);
      case "starter" -> UseStarter.run();
      case "kotlin" -> UseKotlin.run(directory);
      case "gateway" -> UseGateway.run(directory);
      case "saga" -> UseSaga.run(directory);
      case "raft" -> UseRaft.run(directory);
      case "etcd" -> UseEmbeddedEtcd.run();
      default -> throw new IllegalArgumentException("feature: " + feature);
    }
  }

  private interface Action {
    void run() throws Exception;
  }

  /** Returns the message of the root cause, since Spring wraps the exceptions of beans. */
  private static String rejection(Action action) throws Exception {
    try {
      action.run();
    } catch (RuntimeException thrown) {
      Throwable cause = thrown;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      if (cause instanceof IllegalStateException) {
        return cause.getMessage();
      }
      throw thrown;
    }
    throw new AssertionError("not rejected");
  }

  static void expect(boolean condition, Object found) {
    if (!condition) {
      throw new AssertionError("unexpected: " + found);
    }
  }
}
