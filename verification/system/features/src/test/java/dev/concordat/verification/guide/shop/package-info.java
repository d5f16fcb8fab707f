/** The entities and repositories for the code in the Spring Boot guide. */
@NullMarked
package dev.concordat.verification.guide.shop;

import org.jspecify.annotations.NullMarked;
