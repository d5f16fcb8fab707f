/** Tests of the starter on Spring Boot 4.2. */
@NullMarked
package dev.concordat.verification.boot42;

import org.jspecify.annotations.NullMarked;
