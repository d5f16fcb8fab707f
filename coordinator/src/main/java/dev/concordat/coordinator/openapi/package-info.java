/** Adds to springdoc's description what a generated client needs: required fields, enums, roles and examples. */
@NullMarked
package dev.concordat.coordinator.openapi;

import org.jspecify.annotations.NullMarked;
