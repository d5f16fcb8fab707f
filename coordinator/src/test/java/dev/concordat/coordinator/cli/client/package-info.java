/** Tests of the coordinator client that the command line uses. */
@NullMarked
package dev.concordat.coordinator.cli.client;

import org.jspecify.annotations.NullMarked;
