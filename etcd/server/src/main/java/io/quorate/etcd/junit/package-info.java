/** Starts etcd nodes for the tests of JUnit 5 and later, which the application depends on. */
@NullMarked
package io.quorate.etcd.junit;

import org.jspecify.annotations.NullMarked;
