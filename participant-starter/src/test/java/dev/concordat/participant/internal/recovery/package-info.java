/** Tests of background work: startup checks, the lease and inquiries. */
@NullMarked
package dev.concordat.participant.internal.recovery;

import org.jspecify.annotations.NullMarked;
