/** Tests of background loops. */
@NullMarked
package dev.concordat.coordinator.loop;

import org.jspecify.annotations.NullMarked;
