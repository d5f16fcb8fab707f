/** Tests that the documentation pages are complete and correctly linked. */
@NullMarked
package dev.concordat.coordinator.docs;

import org.jspecify.annotations.NullMarked;
