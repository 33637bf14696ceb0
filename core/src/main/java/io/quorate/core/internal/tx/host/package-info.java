/**
 * The life of a coordinator. The {@code CoordinatorHost} obtains tenures through an {@code
 * Acquisition}, and owns the parts that outlive them: {@code Health}, waiting callers and the
 * operator. Dependencies point one way: {@code host}, {@code admin}, {@code ownership}, {@code
 * engine}.
 */
@NullMarked
package io.quorate.core.internal.tx.host;

import org.jspecify.annotations.NullMarked;
