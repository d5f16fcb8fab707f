/** Tests of the detection of silent initiators. */
@NullMarked
package dev.concordat.coordinator.heartbeat;

import org.jspecify.annotations.NullMarked;
