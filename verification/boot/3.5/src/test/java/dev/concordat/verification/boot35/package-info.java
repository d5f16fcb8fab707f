/** Tests of the starter on Spring Boot 3.5. */
@NullMarked
package dev.concordat.verification.boot35;

import org.jspecify.annotations.NullMarked;
