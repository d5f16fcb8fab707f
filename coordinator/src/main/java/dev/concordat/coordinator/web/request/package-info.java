/** Reads and validates request bodies, paths and query parameters. */
@NullMarked
package dev.concordat.coordinator.web.request;

import org.jspecify.annotations.NullMarked;
