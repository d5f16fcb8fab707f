/** Tests of the registration in service registries. */
@NullMarked
package dev.concordat.coordinator.discovery;

import org.jspecify.annotations.NullMarked;
