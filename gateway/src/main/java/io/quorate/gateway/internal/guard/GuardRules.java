package io.quorate.gateway.internal.guard;

import io.quorate.resilience.Importance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The access rules of a route, or of one of its methods or paths.
 *
 * @param name unique among all routes and their rules
 * @param isPublic whether calls need no credentials
 * @param scopes the scopes that a caller must all have; empty unless {@link #needsCaller}
 * @param limit the rate limit per caller, or per address for anonymous calls
 * @param importance the priority that is passed to the service
 * @param admitsTransactions whether the {@link TransactionHeaders} are forwarded; false unless
 *     {@link #needsCaller}, so that an anonymous call never carries them
 */
public record GuardRules(
    String name,
    Callers callers,
    boolean isPublic,
    List<String> scopes,
    Optional<Limit> limit,
    Optional<Importance> importance,
    boolean admitsTransactions) {

  public GuardRules {
    if (admitsTransactions && (isPublic || !callers.areRequired())) {
      throw new IllegalArgumentException(
          "admitsTransactions is set for "
              + name
              + ", which does not authenticate its callers; require authentication, or"
              + " set it to false");
    }
  }

  /**
   * A rate limit. Rules with equal limits share their token buckets.
   *
   * @param owner the name of the route or rule that declares it
   */
  public record Limit(String owner, Rate rate) {}

  /** Returns rules that admit every call. */
  public static GuardRules none(String name) {
    return open(name, Callers.UNKNOWN);
  }

  /** Returns public rules, from which stricter ones for these callers can be derived. */
  public static GuardRules open(String name, Callers callers) {
    return new GuardRules(
        name, callers, true, List.of(), Optional.empty(), Optional.empty(), false);
  }

  /** Returns rules that admit any of these callers, and no one else. */
  public static GuardRules closed(String name, Callers callers) {
    return new GuardRules(
        name, callers, false, List.of(), Optional.empty(), Optional.empty(), false);
  }

  /** Returns whether calls without a valid token or API key are rejected. */
  public boolean needsCaller() {
    return !isPublic && callers.areRequired();
  }

  /** Returns a human-readable summary of these rules, the timeout and the policy. */
  public String describe(Optional<Duration> timeout, boolean hasPolicy) {
    List<String> parts = new ArrayList<>(List.of(needsCaller() ? "authenticated" : "public"));
    if (!scopes.isEmpty()) {
      parts.add("scopes " + String.join(" ", scopes));
    }
    if (admitsTransactions) {
      parts.add("transactions");
    }
    limit.ifPresent(each ->
        parts.add("limit " + each.rate.calls() + " in " + each.rate.period().toSeconds() + " s"));
    importance.ifPresent(each -> parts.add(each.name().toLowerCase(Locale.ROOT)));
    timeout.ifPresent(each -> parts.add("timeout " + each.toMillis() + " ms"));
    if (hasPolicy) {
      parts.add("policy");
    }
    return String.join(", ", parts);
  }

  /** Replaces the record's generated method, whose method handles slow down startup. */
  @Override
  public int hashCode() {
    return name.hashCode();
  }
}
