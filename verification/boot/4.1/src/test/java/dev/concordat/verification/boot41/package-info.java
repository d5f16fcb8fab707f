/** Tests of the starter on Spring Boot 4.1. */
@NullMarked
package dev.concordat.verification.boot41;

import org.jspecify.annotations.NullMarked;
