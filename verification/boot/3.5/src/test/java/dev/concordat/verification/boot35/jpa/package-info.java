/** Runs a called service with Hibernate 6. */
@NullMarked
package dev.concordat.verification.boot35.jpa;

import org.jspecify.annotations.NullMarked;
