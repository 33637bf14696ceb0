/** etcd's gRPC services, on the group's state. */
@NullMarked
package io.quorate.etcd.server;

import org.jspecify.annotations.NullMarked;
