/** An etcd node in the JVM: {@link io.quorate.etcd.EtcdNode}. */
@NullMarked
package io.quorate.etcd;

import org.jspecify.annotations.NullMarked;
