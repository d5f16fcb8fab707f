/** Generates transaction ids. Not part of the public API. */
@NullMarked
package dev.concordat.protocol.internal.id;

import org.jspecify.annotations.NullMarked;
