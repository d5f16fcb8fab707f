/** Auto-configurations, properties and conditions. No other package depends on this one. */
@NullMarked
package dev.concordat.participant.autoconfigure;

import org.jspecify.annotations.NullMarked;
