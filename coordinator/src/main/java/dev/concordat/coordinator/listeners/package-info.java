/** Lets initiators wait for the after-commit listeners of their callees. Nothing here is logged. */
@NullMarked
package dev.concordat.coordinator.listeners;

import org.jspecify.annotations.NullMarked;
