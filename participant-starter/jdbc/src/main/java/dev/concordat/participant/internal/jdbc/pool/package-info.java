/** Opens connections as the application's pool does, and pools them separately. */
@NullMarked
package dev.concordat.participant.internal.jdbc.pool;

import org.jspecify.annotations.NullMarked;
