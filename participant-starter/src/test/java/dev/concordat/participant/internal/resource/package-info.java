/** Tests of executing phase-two orders, without a database. */
@NullMarked
package dev.concordat.participant.internal.resource;

import org.jspecify.annotations.NullMarked;
