/**
 * Nodes in Linux network namespaces. {@link io.quorate.raftsim.internal.soak.netns.NamespaceLinks}
 * connects them by a bridge that can drop packets. Needs root, and does not change the machine's
 * own network.
 */
@NullMarked
package io.quorate.raftsim.internal.soak.netns;

import org.jspecify.annotations.NullMarked;
