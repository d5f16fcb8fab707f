/** Makes transactional event listeners follow the global outcome, with the thread locals of their publisher. */
@NullMarked
package dev.concordat.participant.internal.feature.listeners;

import org.jspecify.annotations.NullMarked;
