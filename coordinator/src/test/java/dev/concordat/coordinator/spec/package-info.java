/** Tests that keep documentation and code consistent. */
@NullMarked
package dev.concordat.coordinator.spec;

import org.jspecify.annotations.NullMarked;
