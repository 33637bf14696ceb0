/** The implementation of {@link io.quorate.spring.Branch}. Not API. */
@NullMarked
package io.quorate.spring.internal.branch;

import org.jspecify.annotations.NullMarked;
