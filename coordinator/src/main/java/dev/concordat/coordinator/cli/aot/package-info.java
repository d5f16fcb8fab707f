/**
 * Unpacking of the jar with an AOT cache, which halves a node's startup time. A node does not need this package to run.
 */
@NullMarked
package dev.concordat.coordinator.cli.aot;

import org.jspecify.annotations.NullMarked;
