package io.quorate.benchmarks.peers.bitronix;

import bitronix.tm.BitronixTransactionManager;
import bitronix.tm.Configuration;
import bitronix.tm.TransactionManagerServices;
import io.quorate.benchmarks.kit.SubjectContext;
import io.quorate.benchmarks.kit.TransferSubject;

/** Configures Bitronix: mostly its defaults, with a larger log to avoid frequent rotation. */
final class Settings {

  /** The timeout for borrowing a connection from a pool. */
  static final int WAIT_SECONDS = 30;

  private static final int LOG_MIB = 50;
  private static final int TIMEOUT_SECONDS = 30;

  private Settings() {}

  static BitronixTransactionManager start(SubjectContext context) {
    Configuration configuration = TransactionManagerServices.getConfiguration();
    configuration.setServerId("bench");
    configuration.setLogPart1Filename(context.directory().resolve("1.tlog").toString());
    configuration.setLogPart2Filename(context.directory().resolve("2.tlog").toString());
    configuration.setMaxLogSizeInMb(LOG_MIB);
    configuration.setDefaultTransactionTimeout(TIMEOUT_SECONDS);
    configuration.setGracefulShutdownInterval(1);
    configuration.setAsynchronous2Pc(context.options().containsKey("asynchronous2Pc"));
    if (context.options().containsKey(TransferSubject.FAST_RECOVERY)) {
      configuration.setBackgroundRecoveryIntervalSeconds(1);
    }
    return TransactionManagerServices.getTransactionManager();
  }
}
