/** Reads the authenticated user from Spring Security. */
@NullMarked
package dev.concordat.participant.internal.adapter.security;

import org.jspecify.annotations.NullMarked;
