/** Tests discovery against real registries, with authentication and TLS. */
@NullMarked
package dev.concordat.verification.discovery;

import org.jspecify.annotations.NullMarked;
