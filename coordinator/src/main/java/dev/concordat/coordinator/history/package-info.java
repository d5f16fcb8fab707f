/**
 * A searchable database of finished transactions and operator actions. This package decides nothing, and no decision
 * waits for it.
 */
@NullMarked
package dev.concordat.coordinator.history;

import org.jspecify.annotations.NullMarked;
