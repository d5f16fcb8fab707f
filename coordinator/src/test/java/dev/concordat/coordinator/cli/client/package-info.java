/** Tests of how commands reach coordinators. */
@NullMarked
package dev.concordat.coordinator.cli.client;

import org.jspecify.annotations.NullMarked;
