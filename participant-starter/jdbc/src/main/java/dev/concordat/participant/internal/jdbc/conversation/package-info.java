/** Database transactions that stay open across the calls of one global transaction. */
@NullMarked
package dev.concordat.participant.internal.jdbc.conversation;

import org.jspecify.annotations.NullMarked;
