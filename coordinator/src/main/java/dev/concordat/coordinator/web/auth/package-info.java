/** Authenticates requests and checks their roles and origin. */
@NullMarked
package dev.concordat.coordinator.web.auth;

import org.jspecify.annotations.NullMarked;
