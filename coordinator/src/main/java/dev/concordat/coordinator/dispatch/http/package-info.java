/**
 * HTTP callbacks to participants, and the only code that uses the HTTP client. The parent package decides which
 * participant to call and when.
 */
@NullMarked
package dev.concordat.coordinator.dispatch.http;

import org.jspecify.annotations.NullMarked;
