/** Tests of the web console's backlog, statistics and colours. */
@NullMarked
package dev.concordat.coordinator.console;

import org.jspecify.annotations.NullMarked;
