package io.quorate.etcd.internal.machine;

import com.google.protobuf.MessageLite;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.CompactionResponse;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrantResponse;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseKeepAliveResponse;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseRevokeResponse;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.internal.store.Changes;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.KeySpace;
import io.quorate.etcd.internal.store.Store;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The replicated state: keys, leases, alarms and members. Commands are deterministic, so they have
 * the same result on every node. A rejected command changes nothing.
 */
public final class EtcdState {
  /** The maximum TTL of a lease. */
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  private final KeySpace keys = new KeySpace();
  private final LeaseTable leases;
  private final AlarmTable alarms = new AlarmTable();

  /** The published names and URLs of the members, by member id. */
  private final TreeMap<Long, Member> members = new TreeMap<>(Long::compareUnsigned);

  public EtcdState(LeaseTable.Timer timer) {
    leases = new LeaseTable(timer);
  }

  /** Returns the key space. */
  public KeySpace keys() {
    return keys;
  }

  /** Returns the lease table. */
  public LeaseTable leases() {
    return leases;
  }

  /** Returns the alarm table. */
  public AlarmTable alarms() {
    return alarms;
  }

  /** Returns the members that have published their names and URLs. */
  public List<Member> members() {
    return List.copyOf(members.values());
  }

  void replaceMembers(List<Member> all) {
    members.clear();
    all.forEach(each -> members.put(each.getID(), each));
  }

  /**
   * Applies a committed command.
   *
   * @param term the term of the command's log entry
   * @return the encoded result, which {@link Result#read} decodes
   */
  public byte[] apply(long term, ByteBuffer command) {
    int kind = command.get();
    try {
      return Result.of(
          switch (kind) {
            case Command.PUT -> {
              PutRequest request = Command.parse(PutRequest.parser(), command);
              requireSpace();
              yield change(execution -> execution.put(request));
            }
            case Command.DELETE_RANGE -> {
              DeleteRangeRequest request = Command.parse(DeleteRangeRequest.parser(), command);
              yield change(execution -> execution.delete(request));
            }
            case Command.TXN -> {
              TxnRequest request = Command.parse(TxnRequest.parser(), command);
              if (Quota.bytesOf(request) > 0) {
                requireSpace();
              }
              yield change(execution -> execution.txn(request));
            }
            case Command.COMPACT -> compact(Command.parse(CompactionRequest.parser(), command));
            case Command.LEASE_GRANT -> grant(Command.parse(LeaseGrantRequest.parser(), command));
            case Command.LEASE_REVOKE ->
                revoke(Command.parse(LeaseRevokeRequest.parser(), command));
            case Command.EXPIRE -> {
              // Reject a stale expiry; see "Lease expiry" in EtcdMachine.
              if (command.getLong() != term) {
                throw EtcdError.NOT_LEADER.refused();
              }
              long renewals = command.getLong();
              LeaseRevokeRequest request = Command.parse(LeaseRevokeRequest.parser(), command);
              LeaseTable.Lease lease = leases.get(request.getID());
              if (lease != null && lease.renewals() != renewals) {
                throw EtcdError.LEASE_EXISTS.refused();
              }
              yield revoke(request);
            }
            case Command.LEASE_RENEW ->
                renew(Command.parse(LeaseKeepAliveRequest.parser(), command));
            case Command.PUBLISH -> {
              Member member = Command.parse(Member.parser(), command);
              members.put(member.getID(), member);
              yield member;
            }
            case Command.ALARM -> alarms.handle(Command.parse(AlarmRequest.parser(), command));
            default ->
                throw new IllegalStateException(
                    "command: kind %d (expected: a kind that this release supports)"
                        .formatted(kind));
          });
    } catch (EtcdError.Refused refused) {
      return Result.refused(refused.why());
    }
  }

  /**
   * Rejects a write during a {@code NOSPACE} alarm. Deletions and compactions skip this check,
   * since they are how an operator frees space.
   */
  private void requireSpace() {
    if (alarms.isRaised(AlarmType.NOSPACE)) {
      throw EtcdError.NO_SPACE.refused();
    }
  }

  /** Executes a read-only transaction. Any thread may call this. */
  public static TxnResponse read(Store store, TxnRequest request) {
    return new Execution(Changes.on(store), id -> false).txn(request);
  }

  private ResponseHeader header() {
    return Ranges.header(keys.latest());
  }

  private <T extends MessageLite> T change(Function<Execution, T> request) {
    Changes changes = keys.change();
    T response = request.apply(new Execution(changes, id -> leases.get(id) != null));
    commit(changes);
    return response;
  }

  private void commit(Changes changes) {
    if (!changes.written().isEmpty()) {
      leases.updateAttachments(changes);
      keys.commit(changes);
    }
  }

  private CompactionResponse compact(CompactionRequest request) {
    if (request.getRevision() <= keys.latest().compacted()) {
      throw EtcdError.COMPACTED.refused();
    }
    if (request.getRevision() > keys.latest().revision()) {
      throw EtcdError.FUTURE_REVISION.refused();
    }
    keys.compact(request.getRevision());
    return CompactionResponse.newBuilder().setHeader(header()).build();
  }

  private LeaseGrantResponse grant(LeaseGrantRequest request) {
    requireSpace();
    if (request.getTTL() > TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.refused();
    }
    if (leases.get(request.getID()) != null) {
      throw EtcdError.LEASE_EXISTS.refused();
    }
    LeaseTable.Lease lease = leases.grant(request.getID(), request.getTTL());
    return LeaseGrantResponse.newBuilder()
        .setHeader(header())
        .setID(lease.id())
        .setTTL(lease.ttlSeconds())
        .build();
  }

  private LeaseRevokeResponse revoke(LeaseRevokeRequest request) {
    LeaseTable.Lease lease = leases.get(request.getID());
    if (lease == null) {
      throw EtcdError.LEASE_NOT_FOUND.refused();
    }
    Changes changes = keys.change();
    lease.keys().forEach(key -> changes.delete(KeyRange.only(key)));
    commit(changes);
    leases.revoke(lease);
    return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
  }

  private LeaseKeepAliveResponse renew(LeaseKeepAliveRequest request) {
    LeaseTable.Lease lease = leases.get(request.getID());
    if (lease != null) {
      leases.renew(lease);
    }
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(header())
        .setID(request.getID())
        .setTTL(lease == null ? 0 : lease.ttlSeconds())
        .build();
  }
}
