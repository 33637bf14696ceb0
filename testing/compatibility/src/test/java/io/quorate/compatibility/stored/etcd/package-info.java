/** The readers of the etcd server's data, and of the registry's keys and cache files. */
@NullMarked
package io.quorate.compatibility.stored.etcd;

import org.jspecify.annotations.NullMarked;
