/** Records what operators request, with its result. */
@NullMarked
package dev.concordat.coordinator.action;

import org.jspecify.annotations.NullMarked;
