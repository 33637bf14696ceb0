/**
 * The registry's soak test. It runs services, clients and lock holders as separate processes, and
 * kills and suspends the services and etcd. See {@code ./quorate soak --help}.
 */
@NullMarked
package io.quorate.registrysoak;

import org.jspecify.annotations.NullMarked;
