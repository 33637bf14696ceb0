package io.quorate.etcd.process;

import io.quorate.core.internal.cli.Arguments;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The flags of a node. Names, defaults and environment variables are etcd's; a flag wins over its
 * variable.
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
          Map.entry(PEER_CLIENT_CERT_AUTH, SWITCHED_OFF));

  private final Map<String, String> values = new HashMap<>(DEFAULTS);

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
      if (value != null && !value.isEmpty()) {
        flags.values.put(name, value);
      }
    }
    Map<Boolean, List<String>> bySwitch =
        DEFAULTS.keySet().stream()
            .collect(
                Collectors.partitioningBy(
                    name -> SWITCHED_OFF.equals(DEFAULTS.get(name)),
                    Collectors.mapping(name -> "--" + name, Collectors.toList())));
    Arguments parsed =
        Arguments.parse(
            arguments.stream().map(Flags::withTwoDashes).toList(),
            bySwitch.getOrDefault(false, List.of()),
            bySwitch.getOrDefault(true, List.of()));
    flags.operands = parsed.expect(operands);
    for (String name : DEFAULTS.keySet()) {
      parsed.value("--" + name).ifPresent(value -> flags.values.put(name, value));
    }
    return flags;
  }

  private static String withTwoDashes(String word) {
    return word.startsWith("-") && DEFAULTS.containsKey(word.substring(1).split("=", 2)[0])
        ? "-" + word
        : word;
  }

  List<String> operands() {
    return operands;
  }

  String get(String name) {
    return values.getOrDefault(name, "");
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

  long number(String name, long least) {
    try {
      long value = Long.parseLong(get(name));
      if (value >= least) {
        return value;
      }
    } catch (NumberFormatException notOne) {
      // Said below.
    }
    throw wrong(name, "a number from %d on".formatted(least));
  }

  IllegalArgumentException wrong(String name, String expected) {
    return new IllegalArgumentException(
        "--%s: '%s' (expected: %s)".formatted(name, get(name), expected));
  }
}
