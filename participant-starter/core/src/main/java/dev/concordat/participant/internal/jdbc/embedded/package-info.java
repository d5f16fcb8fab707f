/**
 * Wrappers for an application's in-memory databases, as used in tests. These databases cannot participate, so the
 * wrappers reject statements inside a global transaction.
 */
@NullMarked
package dev.concordat.participant.internal.jdbc.embedded;

import org.jspecify.annotations.NullMarked;
