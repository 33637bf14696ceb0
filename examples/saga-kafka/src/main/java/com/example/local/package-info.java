/** Runs both services with a local Kafka broker and PostgreSQL, with or without faults. */
@NullMarked
package com.example.local;

import org.jspecify.annotations.NullMarked;
