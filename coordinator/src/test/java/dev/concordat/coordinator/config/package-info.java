/** Tests of configuration validation and its error messages. */
@NullMarked
package dev.concordat.coordinator.config;

import org.jspecify.annotations.NullMarked;
