/** Redirect handling and addresses for the HTTP client adapters. */
@NullMarked
package dev.concordat.participant.internal.http;

import org.jspecify.annotations.NullMarked;
