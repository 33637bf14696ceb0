/**
 * Services, clients and holders of locks in processes of their own, while these and etcd are killed
 * and suspended. See {@code ./quorate soak --help}.
 */
@NullMarked
package io.quorate.registrysoak;

import org.jspecify.annotations.NullMarked;
