/**
 * The fence as a table of the application's own database.
 */
@NullMarked
package dev.concordat.participant.internal.jdbc.fence;

import org.jspecify.annotations.NullMarked;
