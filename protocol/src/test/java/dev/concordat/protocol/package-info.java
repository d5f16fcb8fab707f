/** Tests of the wire formats. The golden files are the contract for other languages. */
@NullMarked
package dev.concordat.protocol;

import org.jspecify.annotations.NullMarked;
