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

/** An XA resource that answers as it is told to, and writes down what it was asked. */
final class Scripted implements XAResource {
  final List<String> asked = new ArrayList<>();
  final List<Xid> prepared = new ArrayList<>();
  private final Map<String, Integer> errors = new HashMap<>();
  private final Map<String, Thrown> failures = new HashMap<>();
  private int vote = XA_OK;
  private Runnable onPrepare = () -> {};

  /** What a commit throws, after which the branch is no longer prepared. */
  @Nullable XAException vanishes;

  /** Nobody gets an answer. */
  volatile boolean away;

  /** Answers a question with an error code, once. */
  Scripted fails(String question, int code) {
    errors.put(question, code);
    return this;
  }

  /** Throws something other than an XA error from a call, once. */
  Scripted throwsAt(String question, Thrown kind) {
    failures.put(question, kind);
    return this;
  }

  /** Something happens while it prepares. */
  Scripted whilePreparing(Runnable act) {
    onPrepare = act;
    return this;
  }

  /** Has only read. */
  Scripted reads() {
    vote = XA_RDONLY;
    return this;
  }

  private void ask(String question) throws XAException {
    if (away) {
      throw new XAException(XAException.XAER_RMFAIL);
    }
    asked.add(question);
    Thrown kind = failures.remove(question);
    if (kind != null) {
      throw kind.raise();
    }
    Integer code = errors.remove(question);
    if (code != null) {
      throw new XAException(code);
    }
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    ask("start");
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    ask("end");
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    ask("prepare");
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
    ask(onePhase ? "commit one phase" : "commit");
    prepared.remove(xid);
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    ask("rollback");
    prepared.remove(xid);
  }

  @Override
  public void forget(Xid xid) throws XAException {
    ask("forget");
  }

  @Override
  public Xid[] recover(int flag) throws XAException {
    ask("recover");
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
