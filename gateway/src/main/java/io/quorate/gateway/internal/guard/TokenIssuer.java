package io.quorate.gateway.internal.guard;

import java.util.Set;

/**
 * A trusted issuer of tokens.
 *
 * @param name the required {@code iss} claim
 * @param audiences the accepted values of the {@code aud} claim
 * @param keys the URL or file of its JSON Web Key Set
 */
public record TokenIssuer(String name, Set<String> audiences, String keys) {
  /** Separates issuer and subject in a caller's name; OpenID Connect forbids it in an issuer. */
  public static final String SEPARATOR = "#";
}
