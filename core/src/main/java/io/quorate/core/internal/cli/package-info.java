/**
 * The argument parser that the command-line tools of all modules share, so that none of them needs
 * a dependency for it. Not API: it may change in any release.
 */
@NullMarked
package io.quorate.core.internal.cli;

import org.jspecify.annotations.NullMarked;
