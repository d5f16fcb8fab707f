/** Speaks to the coordinators over HTTP. Nothing else does. */
@NullMarked
package dev.concordat.participant.internal.client;

import org.jspecify.annotations.NullMarked;
