@NullMarked
package dev.concordat.coordinator.cli.aot;

import org.jspecify.annotations.NullMarked;
