/**
 * A clinic, written as an ordinary Spring application, and its tests. Its calls depend on the writes of earlier calls
 * in the same transaction.
 */
@NullMarked
package dev.concordat.verification.conversations.clinic;

import org.jspecify.annotations.NullMarked;
