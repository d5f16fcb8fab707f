/**
 * HTTP client support: assigns a branch to each call of a global transaction and collects the branches in the response.
 */
@NullMarked
package dev.concordat.participant.propagation;

import org.jspecify.annotations.NullMarked;
