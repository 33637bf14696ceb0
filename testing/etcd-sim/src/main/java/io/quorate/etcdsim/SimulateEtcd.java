package io.quorate.etcdsim;

import io.quorate.raftsim.internal.tool.Simulate;

/** Command line tool that simulates etcd groups; see {@link Simulate}. */
public final class SimulateEtcd {
  private SimulateEtcd() {}

  /** See {@code ./quorate --help}. */
  public static void main(String[] arguments) {
    Simulate.run("etcd", arguments, EtcdWorkload::simulation);
  }
}
