/** Tests of requests to coordinators that respond incorrectly, late or not at all. */
@NullMarked
package dev.concordat.participant.internal.client;

import org.jspecify.annotations.NullMarked;
