/** Tests of the JSON port. */
@NullMarked
package dev.concordat.protocol.internal.json;

import org.jspecify.annotations.NullMarked;
