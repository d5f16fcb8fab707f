/** Conversations between processes with default pools, under load and during a rolling restart. */
@NullMarked
package dev.concordat.verification.conversations.bank;

import org.jspecify.annotations.NullMarked;
