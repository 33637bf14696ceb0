/** Certificates for tests of encrypted connections. */
@NullMarked
package io.quorate.testkit.tls;

import org.jspecify.annotations.NullMarked;
