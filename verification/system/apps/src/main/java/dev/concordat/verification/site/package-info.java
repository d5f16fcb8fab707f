/** The PostgreSQL server, coordinator and deployment helpers that the tests of features and faults share. */
@NullMarked
package dev.concordat.verification.site;

import org.jspecify.annotations.NullMarked;
