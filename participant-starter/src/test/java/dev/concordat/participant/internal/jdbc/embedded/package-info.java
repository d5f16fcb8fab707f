/** Tests of databases that take no part. */
@NullMarked
package dev.concordat.participant.internal.jdbc.embedded;

import org.jspecify.annotations.NullMarked;
