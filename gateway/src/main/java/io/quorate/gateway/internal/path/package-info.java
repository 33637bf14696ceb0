/**
 * Path matching for {@code google.api.http} rules. A {@link
 * io.quorate.gateway.internal.path.PathTemplate} is parsed once; {@link
 * io.quorate.gateway.internal.path.PathMatcher} finds the rule for each request and extracts its
 * path variables.
 */
@NullMarked
package io.quorate.gateway.internal.path;

import org.jspecify.annotations.NullMarked;
