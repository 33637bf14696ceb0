package io.quorate.twopc;

import io.quorate.testsupport.Thrown;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/** A fake XA resource that records its calls and fails as scripted. */
final class ScriptedXaResource implements XAResource {
  final List<String> calls = new ArrayList<>();
  final List<Xid> prepared;
  private final Map<String, Integer> errors = new HashMap<>();
  private final Map<String, Thrown> failures = new HashMap<>();
  private int vote = XA_OK;
  private Runnable onPrepare = () -> {};
  private Runnable onCommit = () -> {};

  /** If set, a commit drops the prepared branch and throws this exception. */
  @Nullable XAException vanishes;

  /** If true, every call fails with XAER_RMFAIL. */
  volatile boolean unavailable;

  ScriptedXaResource() {
    this(new ArrayList<>());
  }

  private ScriptedXaResource(List<Xid> prepared) {
    this.prepared = prepared;
  }

  /** Returns another connection to the same resource manager. */
  ScriptedXaResource newConnection() {
    return new ScriptedXaResource(prepared);
  }

  /** Makes the next call of an operation fail with an XA error code. */
  ScriptedXaResource fails(String operation, int code) {
    errors.put(operation, code);
    return this;
  }

  /** Throws something other than an XA error from a call, once. */
  ScriptedXaResource throwsAt(String operation, Thrown kind) {
    failures.put(operation, kind);
    return this;
  }

  /** Runs a callback during each prepare. */
  ScriptedXaResource whilePreparing(Runnable act) {
    onPrepare = act;
    return this;
  }

  /** Runs a callback during each commit. */
  ScriptedXaResource whileCommitting(Runnable act) {
    onCommit = act;
    return this;
  }

  /** Makes the resource vote read-only. */
  ScriptedXaResource votesReadOnly() {
    vote = XA_RDONLY;
    return this;
  }

  private void recordCall(String operation) throws XAException {
    if (unavailable) {
      throw new XAException(XAException.XAER_RMFAIL);
    }
    calls.add(operation);
    Thrown kind = failures.remove(operation);
    if (kind != null) {
      throw kind.raise();
    }
    Integer code = errors.remove(operation);
    if (code != null) {
      throw new XAException(code);
    }
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    recordCall("start");
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    recordCall("end");
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    recordCall("prepare");
    onPrepare.run();
    if (vote == XA_OK) {
      prepared.add(xid);
    }
    return vote;
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    if (vanishes != null && prepared.remove(xid)) {
      throw vanishes;
    }
    if (vanishes != null && !onePhase) {
      throw new XAException(XAException.XAER_NOTA);
    }
    recordCall(onePhase ? "commit one phase" : "commit");
    onCommit.run();
    prepared.remove(xid);
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    recordCall("rollback");
    prepared.remove(xid);
  }

  @Override
  public void forget(Xid xid) throws XAException {
    recordCall("forget");
  }

  @Override
  public Xid[] recover(int flag) throws XAException {
    recordCall("recover");
    return prepared.toArray(Xid[]::new);
  }

  @Override
  public int getTransactionTimeout() {
    return 0;
  }

  @Override
  public boolean isSameRM(XAResource other) {
    return other == this;
  }

  @Override
  public boolean setTransactionTimeout(int seconds) {
    return false;
  }
}
