/** Tests of the HTTP filters and of problem responses. */
@NullMarked
package dev.concordat.coordinator.web;

import org.jspecify.annotations.NullMarked;
