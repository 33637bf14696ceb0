package io.quorate.gateway.internal.http;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The PEM files for TLS termination.
 *
 * @param certificates the gateway's certificate chain, leaf first
 * @param key the private key of the leaf certificate
 * @param clients the CA certificates for mutual TLS; if empty, clients need no certificate
 */
public record TlsFiles(Path certificates, Path key, Optional<Path> clients) {}
