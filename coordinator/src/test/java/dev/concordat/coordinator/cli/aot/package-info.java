/** Tests of the JVM start options and the AOT cache check. */
@NullMarked
package dev.concordat.coordinator.cli.aot;

import org.jspecify.annotations.NullMarked;
