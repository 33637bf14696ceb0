package io.quorate.compatibility.stored;

import io.quorate.compatibility.stored.etcd.EtcdDirectory;
import io.quorate.compatibility.stored.etcd.RestoredEtcd;
import io.quorate.compatibility.stored.etcd.SavedConfiguration;
import io.quorate.compatibility.stored.etcd.SavedInstances;
import io.quorate.compatibility.stored.participants.BarrierStore;
import io.quorate.compatibility.stored.participants.BranchResults;
import io.quorate.compatibility.stored.participants.FrameworkRows;
import io.quorate.compatibility.stored.participants.ReceiptStore;
import io.quorate.compatibility.stored.participants.ShortenedKeyStore;
import io.quorate.compatibility.stored.participants.UnfinishedRows;
import io.quorate.compatibility.stored.participants.UnfinishedWorkStore;
import io.quorate.compatibility.stored.raft.DurableGroup;
import io.quorate.compatibility.stored.raft.ForkedGroups;
import io.quorate.compatibility.stored.raft.OperatedCluster;
import io.quorate.compatibility.stored.raft.RaftGroupStore;
import io.quorate.compatibility.stored.raft.RaftIdentityStore;
import io.quorate.compatibility.stored.raft.RegisterHistory;
import io.quorate.compatibility.stored.raft.RestoredVoters;
import io.quorate.compatibility.stored.raft.SessionLimitStore;
import io.quorate.compatibility.stored.raft.StoredAddresses;
import io.quorate.compatibility.stored.raft.ThreeNodes;
import io.quorate.compatibility.stored.transactions.AgedSagaStore;
import io.quorate.compatibility.stored.transactions.AgedSagas;
import io.quorate.compatibility.stored.transactions.Cancellations;
import io.quorate.compatibility.stored.transactions.Choices;
import io.quorate.compatibility.stored.transactions.ChoosingSagaStore;
import io.quorate.compatibility.stored.transactions.Endings;
import io.quorate.compatibility.stored.transactions.FailedPivots;
import io.quorate.compatibility.stored.transactions.FirstLogs;
import io.quorate.compatibility.stored.transactions.Indexed;
import io.quorate.compatibility.stored.transactions.LogIdentityStore;
import io.quorate.compatibility.stored.transactions.LogStore;
import io.quorate.compatibility.stored.transactions.MissedTurns;
import io.quorate.compatibility.stored.transactions.OwnKeys;
import io.quorate.compatibility.stored.transactions.PivotPhrases;
import io.quorate.compatibility.stored.transactions.QueuedSagas;
import io.quorate.compatibility.stored.transactions.RepeatedSagas;
import io.quorate.compatibility.stored.transactions.SagaStore;
import io.quorate.compatibility.stored.transactions.SettlingSagas;
import io.quorate.compatibility.stored.transactions.TccStore;
import io.quorate.compatibility.stored.transactions.TwoPhaseStore;
import io.quorate.compatibility.stored.transactions.UnsentPayout;
import io.quorate.compatibility.stored.transactions.WaitingSagaStore;
import io.quorate.compatibility.stored.transactions.Waits;
import io.quorate.compatibility.stored.transactions.Wal;
import io.quorate.compatibility.stored.transactions.XaIdentity;
import io.quorate.compatibility.stored.transactions.XaResource;
import java.util.Locale;

/** Finds the reader of a store by the name of its folder. */
final class Stores {
  private Stores() {}

  /**
   * Returns the reader for a name.
   *
   * @param name {@code KIND}, or {@code KIND.BACKEND} with a {@link Backend} in lower case
   */
  static Store named(String name) {
    String[] parts = name.split("\\.");
    return parts.length == 1
        ? of(name)
        : of(parts[0], Backend.valueOf(parts[1].toUpperCase(Locale.ROOT)));
  }

  private static Store of(String kind) {
    return switch (kind) {
      case "aged-sagas" -> new AgedSagas();
      case "missed-turns" -> new MissedTurns();
      case "queued-sagas" -> new QueuedSagas();
      case "repeated-sagas" -> new RepeatedSagas();
      case "settling-sagas" -> new SettlingSagas();
      case "wal" -> new Wal();
      case "xa-identity" -> new XaIdentity();
      case "xa-resource" -> new XaResource();

      case "branch-results" -> new BranchResults();
      case "framework-rows" -> new FrameworkRows();
      case "receipts" -> new ReceiptStore();
      case "shortened-keys" -> new ShortenedKeyStore();
      case "unfinished-rows" -> new UnfinishedRows();

      case "history" -> new RegisterHistory();
      case "raft-addresses" -> new StoredAddresses();
      case "raft-durable" -> new DurableGroup();
      case "raft-forks" -> new ForkedGroups();
      case "raft-group" -> new RaftGroupStore();
      case "raft-identity" -> new RaftIdentityStore();
      case "raft-operated" -> new OperatedCluster();
      case "raft-restored" -> new RestoredVoters();
      case "raft-sessions" -> new SessionLimitStore();
      case "raft-three-nodes" -> new ThreeNodes();

      case "etcd-node" -> EtcdDirectory::readEmbedded;
      case "etcd-process" -> EtcdDirectory::readStandalone;
      case "etcd-restored" -> new RestoredEtcd();
      case "etcd-snapshot" -> EtcdDirectory::readBackup;
      case "registry-configuration" -> new SavedConfiguration();
      case "registry-instances" -> new SavedInstances();
      default -> throw unknown(kind);
    };
  }

  private static Store of(String kind, Backend backend) {
    return switch (kind) {
      case "cancelled-saga" -> new Cancellations(backend, true);
      case "cancelled-tcc" -> new Cancellations(backend, false);
      case "choices" -> new Choices(backend);
      case "choosing-sagas" -> new ChoosingSagaStore(backend);
      case "due-times" -> new AgedSagaStore(backend);
      case "endings" -> new Endings(backend);
      case "failed-pivots" -> new FailedPivots(backend);
      case "indexes" -> new Indexed(backend);
      case "log-identity" -> new LogIdentityStore(backend);
      case "orders" -> new FirstLogs(backend);
      case "own-keys" -> new OwnKeys(backend);
      case "pivot-phrases" -> new PivotPhrases(backend);
      case "records" -> new LogStore(backend);
      case "sagas" -> new SagaStore(backend);
      case "tcc" -> new TccStore(backend);
      case "two-phase" -> new TwoPhaseStore(backend);
      case "unsent-payout" -> new UnsentPayout();
      case "waiting-sagas" -> new WaitingSagaStore(backend);
      case "waits" -> new Waits(backend);

      case "barrier" -> new BarrierStore(backend);
      case "unfinished-work" -> new UnfinishedWorkStore(backend);
      default -> throw unknown(kind);
    };
  }

  private static IllegalArgumentException unknown(String kind) {
    return new IllegalArgumentException("the store " + kind + " has no reader; add one to Stores");
  }
}
