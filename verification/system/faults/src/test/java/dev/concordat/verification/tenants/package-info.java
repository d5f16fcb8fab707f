/** Multi-tenant services under load, with the examples of the manual. */
@NullMarked
package dev.concordat.verification.tenants;

import org.jspecify.annotations.NullMarked;
