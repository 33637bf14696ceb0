/** An order service whose saga calls a payment service through Kafka. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
