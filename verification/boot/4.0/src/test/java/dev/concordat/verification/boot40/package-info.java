/** Tests of the starter on Spring Boot 4.0. */
@NullMarked
package dev.concordat.verification.boot40;

import org.jspecify.annotations.NullMarked;
