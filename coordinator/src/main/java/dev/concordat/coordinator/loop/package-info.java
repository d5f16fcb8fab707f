/**
 * A background loop that repeats work for as long as the node runs, even if a step throws. It depends only on the JDK
 * and the logging API.
 */
@NullMarked
package dev.concordat.coordinator.loop;

import org.jspecify.annotations.NullMarked;
