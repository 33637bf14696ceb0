package io.quorate.benchmarks.subjects;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** An issuer of JSON Web Tokens, and the tokens that its users send. Thread-safe. */
public final class BearerTokens {
  static final String ISSUER = "https://login.example";
  static final String AUDIENCE = "shop";
  static final String KEY_SET = "keys.json";
  static final String PEM = "key.pem";

  /** The option that names a {@link Mix}. */
  public static final String OPTION = "tokens";

  /** The tokens of a benchmark. */
  public enum Mix {
    RS256(true, 1_000, 0),
    ES256(false, 1_000, 0),
    /** Tokens of 1 KB, of many users. */
    MANY(true, 50_000, 31),
    /** Each token is signed for one request. */
    NEW(true, 0, 0);

    private final boolean isRsa;
    private final int users;
    private final int scopes;

    Mix(boolean isRsa, int users, int scopes) {
      this.isRsa = isRsa;
      this.users = users;
      this.scopes = scopes;
    }
  }

  private final Mix mix;
  private final KeyPair key;
  private final long expiry = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
  private final AtomicLong issued = new AtomicLong();
  private final List<String> tokens;

  /** Writes the public key into a directory, as a key set and as PEM. */
  BearerTokens(Mix mix, Path directory) throws IOException {
    this.mix = mix;
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(mix.isRsa ? "RSA" : "EC");
      generator.initialize(mix.isRsa ? 2_048 : 256);
      key = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    Files.writeString(directory.resolve(KEY_SET), "{\"keys\": [{%s}]}".formatted(jwk()));
    Files.writeString(
        directory.resolve(PEM),
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key.getPublic().getEncoded())));
    tokens = LongStream.range(0, mix.users).parallel().mapToObj(this::sign).toList();
  }

  /** Returns the tokens that are used repeatedly. */
  List<String> all() {
    return tokens;
  }

  /** Returns the token for a request: that of a random user, or a new one. */
  String next() {
    return tokens.isEmpty()
        ? sign(issued.incrementAndGet())
        : tokens.get(ThreadLocalRandom.current().nextInt(tokens.size()));
  }

  private String jwk() {
    if (key.getPublic() instanceof ECPublicKey ec) {
      return "\"kty\": \"EC\", \"crv\": \"P-256\", \"x\": \"%s\", \"y\": \"%s\""
          .formatted(encode(ec.getW().getAffineX(), 32), encode(ec.getW().getAffineY(), 32));
    }
    RSAPublicKey rsa = (RSAPublicKey) key.getPublic();
    return "\"kty\": \"RSA\", \"n\": \"%s\", \"e\": \"%s\""
        .formatted(encode(rsa.getModulus(), 256), encode(rsa.getPublicExponent(), 3));
  }

  private String sign(long user) {
    String header = "{\"alg\":\"%s\"}".formatted(mix.isRsa ? "RS256" : "ES256");
    String claims =
        String.format(
            Locale.ROOT,
            "{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"user-%d\",\"exp\":%d,\"scope\":\"read%s\"}",
            ISSUER,
            AUDIENCE,
            user,
            expiry,
            " orders:read".repeat(mix.scopes));
    String input = encode(header.getBytes(US_ASCII)) + "." + encode(claims.getBytes(US_ASCII));
    try {
      Signature signature =
          Signature.getInstance(mix.isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
      signature.initSign(key.getPrivate());
      signature.update(input.getBytes(US_ASCII));
      return input + "." + encode(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String encode(BigInteger number, int bytes) {
    return encode(HexFormat.of().parseHex(("%0" + 2 * bytes + "x").formatted(number)));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
