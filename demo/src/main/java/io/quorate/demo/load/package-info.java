/**
 * Load generation. {@link io.quorate.demo.load.OrderMix} generates orders from a seed, and {@link
 * io.quorate.demo.load.InitialData} inserts the initial data. {@link io.quorate.demo.load.Clients}
 * place the orders and record the responses in {@link io.quorate.demo.load.Answers}. {@link
 * io.quorate.demo.load.Victim} lists the services that can be killed under load.
 */
@NullMarked
package io.quorate.demo.load;

import org.jspecify.annotations.NullMarked;
