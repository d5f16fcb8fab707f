/**
 * The coordinator's entry point. Everything else is in subpackages, whose dependencies {@code ArchitectureTest}
 * enforces.
 */
@NullMarked
package dev.concordat.coordinator;

import org.jspecify.annotations.NullMarked;
