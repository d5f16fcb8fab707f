/** Tests that an initiator recognizes the conflicts of real databases in the services that it calls. */
@NullMarked
package dev.concordat.participant.conflicts;

import org.jspecify.annotations.NullMarked;
