/** What modules that reload certificates share. */
@NullMarked
package io.quorate.core.tls;

import org.jspecify.annotations.NullMarked;
