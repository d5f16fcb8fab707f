/** Lays the jar out on a disk with what the JVM learnt of it, so that a node is ready in half the time. No node knows it. */
@NullMarked
package dev.concordat.coordinator.cli.aot;

import org.jspecify.annotations.NullMarked;
