package io.quorate.benchmarks.peers.narayana;

import static java.util.Objects.requireNonNull;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.hornetq.HornetqJournalEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.hornetq.HornetqObjectStoreAdaptor;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTAActionStatusServiceXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.JTAEnvironmentBean;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.TransferSubject;
import java.nio.file.Path;
import java.util.List;

/**
 * Configures Narayana as an application server would, with recovery of this node's transactions.
 * Fault tests shorten the recovery period, so that recovery finishes within the test.
 */
final class Settings {
  /** The option that names a {@link Store}. */
  static final String STORE = "store";

  private static final String NODE = "bench";
  private static final int RECOVERY_SECONDS = 1;

  /** The storage of the transaction log. */
  private enum Store {
    /** A file for each transaction: the default. */
    FILES,
    /** A journal that many transactions share, fsynced by a timer. */
    JOURNAL
  }

  private Settings() {}

  /** Applies the settings, which Narayana reads once, when the first transaction begins. */
  static void apply(SubjectContext context) throws CoreEnvironmentBeanException {
    arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier(NODE);
    arjPropertyManager
        .getCoordinatorEnvironmentBean()
        .setAsyncPrepare(context.options().containsKey("asyncPrepare"));
    Path directory = context.directory();
    ObjectStoreEnvironmentBean log = arjPropertyManager.getObjectStoreEnvironmentBean();
    log.setObjectStoreDir(directory.toString());
    for (String store : List.of("communicationStore", "stateStore")) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(directory.toString());
    }
    if (Store.valueOf(requireNonNull(context.options().get(STORE), STORE)) == Store.JOURNAL) {
      log.setObjectStoreType(HornetqObjectStoreAdaptor.class.getName());
      HornetqJournalEnvironmentBean journal =
          BeanPopulator.getDefaultInstance(HornetqJournalEnvironmentBean.class);
      journal.setStoreDir(directory.resolve("journal").toString());
      // Asynchronous I/O needs a native library.
      journal.setAsyncIO(false);
    }
    RecoveryEnvironmentBean recovery = recoveryPropertyManager.getRecoveryEnvironmentBean();
    recovery.setRecoveryListener(false);
    if (context.options().containsKey(TransferSubject.FAST_RECOVERY)) {
      recovery.setPeriodicRecoveryPeriod(RECOVERY_SECONDS);
      recovery.setRecoveryBackoffPeriod(RECOVERY_SECONDS);
    }
    recovery.setRecoveryModuleClassNames(
        List.of(AtomicActionRecoveryModule.class.getName(), XARecoveryModule.class.getName()));
    JTAEnvironmentBean transactions = jtaPropertyManager.getJTAEnvironmentBean();
    transactions.setXaRecoveryNodes(List.of(NODE));
    transactions.setXaResourceOrphanFilterClassNames(
        List.of(
            JTATransactionLogXAResourceOrphanFilter.class.getName(),
            JTANodeNameXAResourceOrphanFilter.class.getName(),
            JTAActionStatusServiceXAResourceOrphanFilter.class.getName()));
  }
}
