/** Shows operators slow transactions and unreachable instances. No outcome depends on it. */
@NullMarked
package dev.concordat.participant.internal.feature.monitoring;

import org.jspecify.annotations.NullMarked;
