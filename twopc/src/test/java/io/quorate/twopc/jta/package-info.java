/** Tests of the JTA adapter on real databases. */
@NullMarked
package io.quorate.twopc.jta;

import org.jspecify.annotations.NullMarked;
