package io.quorate.registry.internal;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.Compare.CompareTarget;

/** Builds comparisons for etcd transactions. */
public final class Conditions {
  private Conditions() {}

  /** Tests that a key has this create revision. Revision 0 tests that it does not exist. */
  public static Compare createdIn(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  /** Tests that a key has this mod revision. Revision 0 tests that it does not exist. */
  public static Compare writtenIn(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  /** Tests that a key exists. */
  public static Compare exists(ByteString key) {
    return createdIn(key, 0).toBuilder().setResult(Compare.CompareResult.GREATER).build();
  }

  /** Tests that a key is attached to this lease. */
  public static Compare under(ByteString key, long lease) {
    return Compare.newBuilder().setKey(key).setTarget(CompareTarget.LEASE).setLease(lease).build();
  }

  /** Tests that a key has this value. */
  public static Compare has(ByteString key, ByteString value) {
    return Compare.newBuilder().setKey(key).setTarget(CompareTarget.VALUE).setValue(value).build();
  }
}
