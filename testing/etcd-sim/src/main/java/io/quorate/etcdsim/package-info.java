/**
 * Simulates groups of etcd nodes: clients read, write, renew leases and watch, while nodes crash
 * and links fail.
 */
@NullMarked
package io.quorate.etcdsim;

import org.jspecify.annotations.NullMarked;
