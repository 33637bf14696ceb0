package io.quorate.registry.internal;

import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** Receives metrics about the connection to etcd. Implementations must be thread-safe. */
public interface Reports {
  /** Discards all metrics. */
  Reports NONE =
      new Reports() {
        @Override
        public void answered(MethodDescriptor<?, ?> method, Status status) {}

        @Override
        public void diverged() {}
      };

  /** Records a completed request, whether it succeeded or failed. */
  void answered(MethodDescriptor<?, ?> method, Status status);

  /** Records that a {@link KeyMirror} has diverged from etcd. */
  void diverged();
}
