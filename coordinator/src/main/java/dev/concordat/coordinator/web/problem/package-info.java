/** Turns every failure of a request into problem details (RFC 9457). */
@NullMarked
package dev.concordat.coordinator.web.problem;

import org.jspecify.annotations.NullMarked;
