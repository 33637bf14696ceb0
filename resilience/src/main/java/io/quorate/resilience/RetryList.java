package io.quorate.resilience;

import io.grpc.Status;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The gRPC codes, HTTP statuses and exception types of {@link PolicyConfig#retryOn}. */
record RetryList(Set<String> names) {
  private static final Pattern HTTP_STATUS = Pattern.compile("[45][0-9][0-9]");

  /** A simple or qualified name with a capital and a small letter, unlike a misspelt code. */
  private static final Pattern CLASS_NAME =
      Pattern.compile("(?=.*\\p{Lu})(?=.*\\p{Ll})[\\p{L}_][\\p{L}\\p{N}_$.]*");

  /**
   * Reads the entries; gRPC codes may be written in any case.
   *
   * @throws IllegalArgumentException if an entry can never match
   */
  static RetryList of(Set<String> entries) {
    return new RetryList(
        entries.stream().map(RetryList::normalize).collect(Collectors.toUnmodifiableSet()));
  }

  private static String normalize(String entry) {
    return Arrays.stream(Status.Code.values())
        .map(Status.Code::name)
        .filter(entry::equalsIgnoreCase)
        .findAny()
        .orElseGet(() -> {
          if (HTTP_STATUS.matcher(entry).matches() || CLASS_NAME.matcher(entry).matches()) {
            return entry;
          }
          throw new IllegalArgumentException(
              "retryOn: '%s' (expected: a gRPC status code, an HTTP status from 400 to 599, or the name of an exception)"
                  .formatted(entry));
        });
  }

  /** Returns whether the status is listed, itself or as the gRPC code with the same meaning. */
  boolean includes(int httpStatus) {
    return names.contains(Integer.toString(httpStatus))
        || switch (httpStatus) {
          case 429 -> names.contains("RESOURCE_EXHAUSTED");
          case 500 -> names.contains("INTERNAL");
          case 502, 503, 504 -> names.contains("UNAVAILABLE");
          default -> false;
        };
  }

  /** Returns whether the exception or a cause is listed. A status hides the causes behind it. */
  boolean includes(Throwable failure) {
    for (Throwable each : Failures.chain(failure)) {
      for (Class<?> type = each.getClass(); type != null; type = type.getSuperclass()) {
        String canonical = type.getCanonicalName();
        if (names.contains(type.getName())
            || names.contains(type.getSimpleName())
            || (canonical != null && names.contains(canonical))) {
          return true;
        }
      }
      Status status = Failures.status(each);
      if (status != null) {
        return names.contains(status.getCode().name());
      }
    }
    return false;
  }

  /** Some clients report a 4xx status as an {@code IOException}, which that entry does not mean. */
  RetryList forStatus(int httpStatus) {
    return httpStatus / 100 != 4
        ? this
        : new RetryList(
            names.stream()
                .filter(name -> !name.equals("IOException") && !name.equals("java.io.IOException"))
                .collect(Collectors.toSet()));
  }
}
