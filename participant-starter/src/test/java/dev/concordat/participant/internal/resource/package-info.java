/** Tests of carrying out orders, without a database. */
@NullMarked
package dev.concordat.participant.internal.resource;

import org.jspecify.annotations.NullMarked;
