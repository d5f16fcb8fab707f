/** The PostgreSQL server, coordinator and deployment helpers that this module's tests share. */
@NullMarked
package dev.concordat.verification.site;

import org.jspecify.annotations.NullMarked;
