package io.quorate.etcd.internal;

/** The etcd version that a member reports. Clients use it for feature detection. */
public final class EtcdVersion {
  /** The server version. Kubernetes sends watch progress requests only to 3.4.31 or later. */
  public static final String SERVER = "3.4.38";

  /** The version of the cluster, which has no patch level. */
  public static final String CLUSTER = "3.4.0";

  private EtcdVersion() {}
}
