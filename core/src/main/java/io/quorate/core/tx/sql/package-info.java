/** What failures of databases mean, for logs, barriers and coordinators. */
@NullMarked
package io.quorate.core.tx.sql;

import org.jspecify.annotations.NullMarked;
