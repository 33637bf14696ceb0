/**
 * API documentation: {@link io.quorate.gateway.internal.docs.OpenApi} describes the transcoded
 * routes, and {@link io.quorate.gateway.internal.docs.DocsPages} serves that document and a page
 * for trying them.
 */
@NullMarked
package io.quorate.gateway.internal.docs;

import org.jspecify.annotations.NullMarked;
