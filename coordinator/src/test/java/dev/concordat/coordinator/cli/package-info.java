/** Tests of the operator's commands: what they take, what they judge, what they say. */
@NullMarked
package dev.concordat.coordinator.cli;

import org.jspecify.annotations.NullMarked;
