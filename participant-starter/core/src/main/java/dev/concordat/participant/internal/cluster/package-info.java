/** The coordinator clusters that a service uses, and the choice among them. */
@NullMarked
package dev.concordat.participant.internal.cluster;

import org.jspecify.annotations.NullMarked;
