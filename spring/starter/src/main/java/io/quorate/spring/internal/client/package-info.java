/** The adapters that let HTTP clients take part in steps. Not API. */
@NullMarked
package io.quorate.spring.internal.client;

import org.jspecify.annotations.NullMarked;
