/** Key validation for the modules that reload TLS certificates. */
@NullMarked
package io.quorate.core.tls;

import org.jspecify.annotations.NullMarked;
