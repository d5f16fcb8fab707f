/** Rejects and throttles requests while the node is overloaded. */
@NullMarked
package dev.concordat.coordinator.web.overload;

import org.jspecify.annotations.NullMarked;
