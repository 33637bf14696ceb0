package io.quorate.etcd.process;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.etcd.internal.machine.RequestChecks;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The command-line flags of a node. Names, defaults and environment variables are the same as
 * etcd's. A flag takes precedence over its environment variable.
 */
final class Flags {
  static final String NAME = "name";
  static final String DATA_DIR = "data-dir";
  static final String LISTEN_CLIENT_URLS = "listen-client-urls";
  static final String ADVERTISE_CLIENT_URLS = "advertise-client-urls";
  static final String LISTEN_PEER_URLS = "listen-peer-urls";
  static final String ADVERTISE_PEER_URLS = "initial-advertise-peer-urls";
  static final String CLUSTER = "initial-cluster";
  static final String CLUSTER_TOKEN = "initial-cluster-token";
  static final String CLUSTER_STATE = "initial-cluster-state";
  static final String HEARTBEAT_INTERVAL = "heartbeat-interval";
  static final String ELECTION_TIMEOUT = "election-timeout";
  static final String QUOTA_BYTES = "quota-backend-bytes";
  static final String COMPACTION_MODE = "auto-compaction-mode";
  static final String COMPACTION_RETENTION = "auto-compaction-retention";
  static final String LISTEN_METRICS_URLS = "listen-metrics-urls";
  static final String CERT_FILE = "cert-file";
  static final String KEY_FILE = "key-file";
  static final String TRUSTED_CA_FILE = "trusted-ca-file";
  static final String CLIENT_CERT_AUTH = "client-cert-auth";
  static final String PEER_CERT_FILE = "peer-cert-file";
  static final String PEER_KEY_FILE = "peer-key-file";
  static final String PEER_TRUSTED_CA_FILE = "peer-trusted-ca-file";
  static final String PEER_CLIENT_CERT_AUTH = "peer-client-cert-auth";
  static final String MAX_TXN_OPS = "max-txn-ops";
  static final String MAX_REQUEST_BYTES = "max-request-bytes";
  static final String PROGRESS_INTERVAL = "experimental-watch-progress-notify-interval";
  static final String NO_FSYNC = "unsafe-no-fsync";
  static final String LOG_LEVEL = "log-level";
  static final String LOG_OUTPUTS = "log-outputs";
  static final String DEBUG = "debug";

  /** Has no environment variable: images use {@code ETCD_VERSION} for their own purposes. */
  static final String VERSION = "version";

  /**
   * Flags of etcd that tune parts which do not exist here. They are accepted and have no effect.
   */
  private static final List<String> IGNORED =
      List.of(
          "backend-batch-interval",
          "backend-batch-limit",
          "grpc-keepalive-interval",
          "grpc-keepalive-min-time",
          "grpc-keepalive-timeout",
          "log-format",
          "logger",
          "max-snapshots",
          "max-wals",
          "metrics",
          "snapshot-count");

  private static final List<String> IGNORED_SWITCHES =
      List.of(
          "enable-grpc-gateway",
          "enable-pprof",
          "enable-v2",
          "experimental-initial-corrupt-check",
          "initial-election-tick-advance",
          "pre-vote",
          "strict-reconfig-check");

  private static final String SWITCHED_OFF = "false";

  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry(NAME, "default"),
          Map.entry(DATA_DIR, ""),
          Map.entry(LISTEN_CLIENT_URLS, "http://localhost:2379"),
          Map.entry(ADVERTISE_CLIENT_URLS, ""),
          Map.entry(LISTEN_PEER_URLS, "http://localhost:2380"),
          Map.entry(ADVERTISE_PEER_URLS, "http://localhost:2380"),
          Map.entry(CLUSTER, ""),
          Map.entry(CLUSTER_TOKEN, "etcd-cluster"),
          Map.entry(CLUSTER_STATE, "new"),
          Map.entry(HEARTBEAT_INTERVAL, "100"),
          Map.entry(ELECTION_TIMEOUT, "1000"),
          Map.entry(QUOTA_BYTES, "0"),
          Map.entry(COMPACTION_MODE, "periodic"),
          Map.entry(COMPACTION_RETENTION, "0"),
          Map.entry(LISTEN_METRICS_URLS, ""),
          Map.entry(CERT_FILE, ""),
          Map.entry(KEY_FILE, ""),
          Map.entry(TRUSTED_CA_FILE, ""),
          Map.entry(CLIENT_CERT_AUTH, SWITCHED_OFF),
          Map.entry(PEER_CERT_FILE, ""),
          Map.entry(PEER_KEY_FILE, ""),
          Map.entry(PEER_TRUSTED_CA_FILE, ""),
          Map.entry(PEER_CLIENT_CERT_AUTH, SWITCHED_OFF),
          Map.entry(MAX_TXN_OPS, Integer.toString(RequestChecks.TXN_OPERATIONS_MAX)),
          Map.entry(MAX_REQUEST_BYTES, Integer.toString(RequestChecks.REQUEST_BYTES_MAX)),
          Map.entry(PROGRESS_INTERVAL, "10m"),
          Map.entry(NO_FSYNC, SWITCHED_OFF),
          Map.entry(LOG_LEVEL, ""),
          Map.entry(LOG_OUTPUTS, "default"),
          Map.entry(DEBUG, SWITCHED_OFF),
          Map.entry(VERSION, SWITCHED_OFF));

  /** The flags that were given, as arguments or as variables. */
  private final Map<String, String> values = new HashMap<>();

  private List<String> operands = List.of();

  private Flags() {}

  /**
   * Reads flags: {@code --name value} or {@code --name=value}, with one dash or two.
   *
   * @param operands the names of the arguments that are not flags
   * @throws IllegalArgumentException if one is unknown or has no value
   */
  static Flags read(List<String> arguments, Map<String, String> environment, String... operands) {
    Flags flags = new Flags();
    for (String name : DEFAULTS.keySet()) {
      String variable = "ETCD_" + name.replace('-', '_').toUpperCase(Locale.ROOT);
      String value = environment.get(variable);
      if (value != null && !value.isEmpty() && !name.equals(VERSION)) {
        flags.values.put(name, value);
      }
    }
    List<String> valued = new ArrayList<>(IGNORED);
    List<String> switches = new ArrayList<>(IGNORED_SWITCHES);
    DEFAULTS.forEach((name, value) -> (value.equals(SWITCHED_OFF) ? switches : valued).add(name));
    List<String> names = Stream.concat(valued.stream(), switches.stream()).toList();
    Arguments parsed =
        Arguments.parse(
            arguments.stream().map(word -> withTwoDashes(word, names)).toList(),
            valued.stream().map("--"::concat).toList(),
            switches.stream().map("--"::concat).toList());
    flags.operands = parsed.expect(operands);
    for (String name : names) {
      parsed.value("--" + name).ifPresent(value -> flags.values.put(name, value));
    }
    return flags;
  }

  private static String withTwoDashes(String word, List<String> names) {
    return word.startsWith("-") && names.contains(word.substring(1).split("=", 2)[0])
        ? "-" + word
        : word;
  }

  List<String> operands() {
    return operands;
  }

  String get(String name) {
    return values.getOrDefault(name, DEFAULTS.getOrDefault(name, ""));
  }

  boolean isGiven(String name) {
    return values.containsKey(name);
  }

  /** Returns the given flags that have no effect. */
  List<String> ignored() {
    return values.keySet().stream().filter(name -> !DEFAULTS.containsKey(name)).sorted().toList();
  }

  /** Returns a copy in which some flags have other values. */
  Flags with(Map<String, String> replacements) {
    Flags copy = new Flags();
    copy.values.putAll(values);
    copy.values.putAll(replacements);
    return copy;
  }

  boolean isSet(String name) {
    return !get(name).isEmpty();
  }

  boolean isOn(String name) {
    return switch (get(name)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw wrong(name, "true or false");
    };
  }

  long number(String name, long min) {
    try {
      long value = Long.parseLong(get(name));
      if (value >= min) {
        return value;
      }
    } catch (NumberFormatException malformed) {
      // Reported below.
    }
    throw wrong(name, "a number from %d on".formatted(min));
  }

  int number(String name, int min, int max) {
    if (number(name, min) > max) {
      throw wrong(name, "a number from %d to %d".formatted(min, max));
    }
    return (int) number(name, min);
  }

  /** Reads a duration of up to a century in Go's notation, such as 1h30m or 250ms. */
  Duration duration(String name, String expected) {
    String text = get(name);
    try {
      Duration value =
          text.matches("\\d{1,12}ms")
              ? Duration.ofMillis(Long.parseLong(text.replace("ms", "")))
              : Duration.parse("PT" + text.toUpperCase(Locale.ROOT));
      if (!value.isNegative() && value.toDays() <= 36_500) {
        return value;
      }
    } catch (DateTimeParseException malformed) {
      // Reported below.
    }
    throw wrong(name, expected);
  }

  IllegalArgumentException wrong(String name, String expected) {
    return new IllegalArgumentException(
        "--%s: '%s' (expected: %s)".formatted(name, get(name), expected));
  }
}
