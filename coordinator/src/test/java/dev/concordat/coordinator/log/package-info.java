/** Tests of the codecs, the replica and the log interface, and an unreplicated fake log for other tests. */
@NullMarked
package dev.concordat.coordinator.log;

import org.jspecify.annotations.NullMarked;
