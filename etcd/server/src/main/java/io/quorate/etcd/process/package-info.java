/** A node as a process of its own, with etcd's flags: {@code ./quorate etcd}. */
@NullMarked
package io.quorate.etcd.process;

import org.jspecify.annotations.NullMarked;
