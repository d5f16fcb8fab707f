/** Tests of redirect handling. */
@NullMarked
package dev.concordat.participant.internal.http;

import org.jspecify.annotations.NullMarked;
