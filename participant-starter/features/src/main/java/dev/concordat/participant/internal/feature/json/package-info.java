/** Stores the application's values as JSON that reads back unchanged. */
@NullMarked
package dev.concordat.participant.internal.feature.json;

import org.jspecify.annotations.NullMarked;
