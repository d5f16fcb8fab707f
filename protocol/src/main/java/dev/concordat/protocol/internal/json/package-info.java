/** JSON for the starter, on the Jackson version that the application has. No other package imports Jackson. */
@NullMarked
package dev.concordat.protocol.internal.json;

import org.jspecify.annotations.NullMarked;
