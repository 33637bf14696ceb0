package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/** A resource manager whose prepared branches are recovered through an {@link XAResource}. */
interface XaResourceManager extends ResourceManager {
  /** An operation on the resource of one connection. */
  interface XaCall<T> {
    T withResource(XAResource resource) throws XAException;
  }

  /** Runs an operation on a connection that belongs to no transaction. */
  <T> T withResource(XaCall<T> call) throws SQLException;

  /** Returns whether the resource lists the branch as prepared. */
  default boolean holds(BranchId id) throws SQLException {
    return withResource(resource -> XaErrors.holds(resource, id));
  }

  /**
   * The result of a commit or rollback.
   *
   * @param wasListed whether the resource is known to have held the branch before the call
   */
  record Finished(Verdict verdict, boolean wasListed) {}

  /** Commits or rolls back a branch that may belong to another resource. */
  default Finished findAndFinish(BranchId id, boolean commit, int attempt) {
    try {
      return withResource(resource -> {
        Xid listed = XaErrors.find(resource, id);
        Verdict verdict = XaErrors.finish(resource, id, listed, commit, attempt);
        return new Finished(verdict, listed != null);
      });
    } catch (Throwable unreachable) {
      return new Finished(new Verdict.Unknown(String.valueOf(unreachable.getMessage())), false);
    }
  }

  @Override
  default Verdict finish(BranchId id, boolean commit, byte[] held, int attempt) {
    return findAndFinish(id, commit, attempt).verdict();
  }

  @Override
  default Verdict recoverVote(BranchId id, byte[] evidence) {
    return new Verdict.Unknown("an XA resource cannot rule out a late prepare of this branch");
  }

  @Override
  default Verdict readBack(byte[] evidence) {
    return new Verdict.Unknown("an XA resource cannot report the result of a one-phase commit");
  }

  @Override
  default List<Prepared> prepared() throws SQLException {
    return withResource(resource -> {
      List<Prepared> found = new ArrayList<>();
      for (Xid xid : XaErrors.prepared(resource)) {
        @Nullable BranchId id = BranchId.of(xid);
        found.add(new Prepared(id == null ? text(xid) : id.gid(), id, null));
      }
      return found;
    });
  }

  /** Formats an Xid as its format ID, global ID and branch qualifier, all in hexadecimal. */
  static String text(Xid xid) {
    var hex = HexFormat.of();
    return "%x:%s:%s"
        .formatted(
            xid.getFormatId(),
            hex.formatHex(xid.getGlobalTransactionId()),
            hex.formatHex(xid.getBranchQualifier()));
  }
}
