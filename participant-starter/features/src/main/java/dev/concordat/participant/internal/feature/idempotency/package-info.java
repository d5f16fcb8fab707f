/** Idempotency keys: claims and results in the initiator's database. */
@NullMarked
package dev.concordat.participant.internal.feature.idempotency;

import org.jspecify.annotations.NullMarked;
