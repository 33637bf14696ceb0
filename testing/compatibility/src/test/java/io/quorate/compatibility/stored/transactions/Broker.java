package io.quorate.compatibility.stored.transactions;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.twopc.Participant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An XA resource that is not a database. It keeps its Xids as text. */
final class Broker {
  final List<String> prepared = new CopyOnWriteArrayList<>();
  final List<String> committed = new CopyOnWriteArrayList<>();
  final List<String> rolledBack = new CopyOnWriteArrayList<>();

  private record Id(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier)
      implements Xid {}

  Participant participant() {
    return Participant.resource("broker", Connection::new, Connection::resource);
  }

  private static String text(Xid xid) {
    return "%x %s %s"
        .formatted(
            xid.getFormatId(),
            new String(xid.getGlobalTransactionId(), US_ASCII),
            new String(xid.getBranchQualifier(), US_ASCII));
  }

  private static Xid xid(String text) {
    String[] parts = text.split(" ");
    return new Id(
        Integer.parseInt(parts[0], 16), parts[1].getBytes(US_ASCII), parts[2].getBytes(US_ASCII));
  }

  private final class Connection implements AutoCloseable {

    XAResource resource() {
      return new Session();
    }

    @Override
    public void close() {}
  }

  class Session implements XAResource {
    @Override
    public int prepare(Xid xid) {
      prepared.add(text(xid));
      return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
      finish(xid, committed);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      finish(xid, rolledBack);
    }

    private void finish(Xid xid, List<String> ended) throws XAException {
      if (!prepared.remove(text(xid))) {
        throw new XAException(XAException.XAER_NOTA);
      }
      ended.add(text(xid));
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
      return prepared.stream().map(Broker::xid).toArray(Xid[]::new);
    }

    @Override
    public void start(Xid xid, int flags) {}

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public void forget(Xid xid) {}

    @Override
    public boolean isSameRM(XAResource other) {
      return other == this;
    }

    @Override
    public int getTransactionTimeout() {
      return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
      return false;
    }
  }
}
