/**
 * Wrappers for an application's databases that cannot participate, such as the in-memory ones of its tests. The
 * wrappers reject statements inside a global transaction.
 */
@NullMarked
package dev.concordat.participant.internal.jdbc.embedded;

import org.jspecify.annotations.NullMarked;
