/** Access rules for incoming requests and the allow-list for outgoing calls. This package decides no transactions. */
@NullMarked
package dev.concordat.coordinator.security;

import org.jspecify.annotations.NullMarked;
