/** Creates, reads, writes and purges the fence table in the application's own database. */
@NullMarked
package dev.concordat.participant.internal.jdbc.fence;

import org.jspecify.annotations.NullMarked;
