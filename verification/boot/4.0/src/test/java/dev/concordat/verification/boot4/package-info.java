/** Tests of the starter on Spring Boot 4.0. The module for 4.1 runs them too. */
@NullMarked
package dev.concordat.verification.boot4;

import org.jspecify.annotations.NullMarked;
