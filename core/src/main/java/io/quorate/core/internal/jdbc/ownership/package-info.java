/**
 * Decides who may write: the epochs of single coordinators, the membership, polls and claims of
 * equal replicas, and the repair after lost commits.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.ownership;

import org.jspecify.annotations.NullMarked;
