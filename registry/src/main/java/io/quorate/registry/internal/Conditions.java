package io.quorate.registry.internal;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.Compare.CompareTarget;

/** Conditions of transactions. */
public final class Conditions {
  private Conditions() {}

  /** A key was created in a revision; 0: it does not exist. */
  public static Compare createdIn(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  /** A key was last written in a revision; 0: it does not exist. */
  public static Compare writtenIn(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  /** A key is there. */
  public static Compare exists(ByteString key) {
    return createdIn(key, 0).toBuilder().setResult(Compare.CompareResult.GREATER).build();
  }

  /** A key is attached to a lease. */
  public static Compare under(ByteString key, long lease) {
    return Compare.newBuilder().setKey(key).setTarget(CompareTarget.LEASE).setLease(lease).build();
  }

  /** A key has a value. */
  public static Compare has(ByteString key, ByteString value) {
    return Compare.newBuilder().setKey(key).setTarget(CompareTarget.VALUE).setValue(value).build();
  }
}
