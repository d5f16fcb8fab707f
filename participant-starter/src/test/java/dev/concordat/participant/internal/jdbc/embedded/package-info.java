/** Tests of embedded databases, which do not participate. */
@NullMarked
package dev.concordat.participant.internal.jdbc.embedded;

import org.jspecify.annotations.NullMarked;
