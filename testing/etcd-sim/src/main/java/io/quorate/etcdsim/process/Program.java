package io.quorate.etcdsim.process;

import io.quorate.etcd.process.EtcdProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import java.util.Optional;

/** An implementation of etcd that runs as a process and takes etcd's flags. */
@FunctionalInterface
public interface Program {
  /** Returns a new command that starts it, without flags. */
  Command command();

  /** Returns quorate-etcd, on this process's class path. */
  static Program quorate() {
    return () -> Command.java(EtcdProcess.class, "-Dslf4j.internal.verbosity=ERROR");
  }

  /** Returns the etcd that is installed, if there is one. */
  static Optional<Program> installed() {
    return Installed.find("etcd").map(path -> () -> Command.of(path).withoutVariables("ETCD_"));
  }
}
