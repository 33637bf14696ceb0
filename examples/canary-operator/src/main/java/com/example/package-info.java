/**
 * A Kubernetes operator for canary releases. {@link com.example.Decision} computes each step, and
 * {@link com.example.CanaryOperator} stores and applies it.
 */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
