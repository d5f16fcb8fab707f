/** Tests where statements run in a conversation, and which of them join it. */
@NullMarked
package dev.concordat.participant.statements;

import org.jspecify.annotations.NullMarked;
