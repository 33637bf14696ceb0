package io.quorate.etcd.internal;

/** The etcd release that a member reports. Clients enable features by it. */
public final class EtcdVersion {
  /** Kubernetes requests watch progress only from 3.4.31 on, where etcd fixed it. */
  public static final String SERVER = "3.4.38";

  /** The version of the cluster, which has no patch level. */
  public static final String CLUSTER = "3.4.0";

  private EtcdVersion() {}
}
