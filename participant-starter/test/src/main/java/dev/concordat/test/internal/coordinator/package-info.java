/** An in-memory coordinator that serves the wire contract on loopback and injects scripted faults. */
@NullMarked
package dev.concordat.test.internal.coordinator;

import org.jspecify.annotations.NullMarked;
