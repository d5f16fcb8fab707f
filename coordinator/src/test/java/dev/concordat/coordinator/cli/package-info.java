/** Tests of the operator's commands: their arguments, checks and output. */
@NullMarked
package dev.concordat.coordinator.cli;

import org.jspecify.annotations.NullMarked;
