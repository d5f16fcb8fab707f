/** Configuration properties and bean wiring. This package depends on every adapter, and no adapter depends on it. */
@NullMarked
package dev.concordat.coordinator.config;

import org.jspecify.annotations.NullMarked;
