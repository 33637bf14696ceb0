/**
 * {@code ./quorate demo}: a shop on real PostgreSQL whose processes are killed while it works, and
 * which accounts for every cent afterwards. {@link io.quorate.demo.Demo} is the command; {@code
 * Scenario} tells what happens in which order, {@code Shop} holds the services and {@code Etcd}
 * where they find each other, {@code Faults} kills them under {@code Load}, {@code Report} has the
 * figures.
 */
@NullMarked
package io.quorate.demo;

import org.jspecify.annotations.NullMarked;
