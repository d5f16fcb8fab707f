/**
 * The replicated log's interface, the versioned codecs for entries and snapshots, and the replica that applies entries.
 * This package is independent of how entries are replicated.
 */
@NullMarked
package dev.concordat.coordinator.log;

import org.jspecify.annotations.NullMarked;
