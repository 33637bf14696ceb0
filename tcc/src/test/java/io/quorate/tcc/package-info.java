/** Tests of TCC transactions, with in-memory, database and remote participants. */
@NullMarked
package io.quorate.tcc;

import org.jspecify.annotations.NullMarked;
