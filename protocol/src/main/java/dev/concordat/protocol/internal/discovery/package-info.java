/** Access to service registries, and address patterns, shared by the coordinator and the starter. */
@NullMarked
package dev.concordat.protocol.internal.discovery;

import org.jspecify.annotations.NullMarked;
