/** TLS support for named SSL bundles, in which each new connection uses the current certificates. */
@NullMarked
package dev.concordat.coordinator.tls;

import org.jspecify.annotations.NullMarked;
