/** Implementation that Quorate's modules share. Not API: it may change in any release. */
@NullMarked
package io.quorate.core.internal;

import org.jspecify.annotations.NullMarked;
