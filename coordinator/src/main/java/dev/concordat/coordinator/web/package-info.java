/**
 * The HTTP infrastructure that all endpoints share: authentication, strict JSON, request limits, and problem details
 * for every error.
 */
@NullMarked
package dev.concordat.coordinator.web;

import org.jspecify.annotations.NullMarked;
