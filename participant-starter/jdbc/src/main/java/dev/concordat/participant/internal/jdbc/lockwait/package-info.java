/** Watches the lock waits of open branches in any database, reports them for deadlock detection, and ends the victims. */
@NullMarked
package dev.concordat.participant.internal.jdbc.lockwait;

import org.jspecify.annotations.NullMarked;
