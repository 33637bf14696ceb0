/** Runs etcd nodes as local processes, for tests that kill them and for benchmarks. */
@NullMarked
package io.quorate.etcdsim.process;

import org.jspecify.annotations.NullMarked;
