/** The starter's access to data sources and transactions. Not API. */
@NullMarked
package io.quorate.spring.internal;

import org.jspecify.annotations.NullMarked;
