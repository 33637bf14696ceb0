/** Classification of database failures, shared by logs, barriers and coordinators. */
@NullMarked
package io.quorate.core.tx.sql;

import org.jspecify.annotations.NullMarked;
