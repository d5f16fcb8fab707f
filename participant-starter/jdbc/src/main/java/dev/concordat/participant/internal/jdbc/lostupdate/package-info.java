/** Refuses a statement that would overwrite or delete what another transaction has changed since the application read it. */
@NullMarked
package dev.concordat.participant.internal.jdbc.lostupdate;

import org.jspecify.annotations.NullMarked;
